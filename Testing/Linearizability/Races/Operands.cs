using System.Collections;
using System.Reflection;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Races;

/// <summary>
/// Finds the objects that a call uses through one operand (its receiver or an argument): the operand itself, its parts and theirs, or
/// the collection behind a view, an enumerator or a lazy query.
/// </summary>
/// <param name="isRewritten">Whether an assembly is rewritten, so that its own accesses are already instrumented.</param>
internal sealed class Operands(Predicate<Assembly> isRewritten)
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The maximum number of objects that are visited for one operand. An operand that reaches more is listed as a gap.</summary>
    private const int VisitsMax = 256;

    private readonly Dictionary<Type, Dictionary<string, Effect>> _effects = [];

    /// <summary>The visited parts of the current operand. Parts can form cycles, as a table and its rows do.</summary>
    private readonly HashSet<object> _reached = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>The parts that wait for <see cref="VisitUncertain"/>.</summary>
    private readonly Queue<object?> _uncertain = [];
    private int _visits;

    public void Collect(ControlledThread thread, object operand, string member, List<Access> accesses)
    {
        _visits = 0;
        _reached.Clear();
        _uncertain.Clear();
        Visit(thread, operand, member, accesses);
        VisitUncertain(thread, accesses);
        if (_visits > VisitsMax)
        {
            accesses.Add(new(thread, operand, Use.Unfollowed));
        }
    }

    /// <summary>Whether the type shows the items of another object, and has none of its own.</summary>
    private static bool IsView(Type type) =>
        type.Name.StartsWith("AlternateLookup", StringComparison.Ordinal)
        || (
            IsSequence(type)
            && type.Name is not ("Builder" or "ReadOnlyCollectionBuilder`1")
            && (
                type.IsNested
                || type.Name.StartsWith("ReadOnly", StringComparison.Ordinal)
                || Shape.IsIn(type, "System.Linq")
                || typeof(IEnumerator).IsAssignableFrom(type)
            )
        );

    private static bool IsSequence(Type type) => typeof(IEnumerable).IsAssignableFrom(type) || typeof(IEnumerator).IsAssignableFrom(type);

    /// <summary>
    /// The fields of a view that refer to its underlying collections. A field that holds an item is left out, even if the items are
    /// collections.
    /// </summary>
    private static FieldInfo[] SourcesOf(Type view) =>
        Array.FindAll(Shape.FieldsOf(view), field =>
            field.FieldType is { IsValueType: false, IsArray: false } type
            && type != typeof(string)
            && (IsSequence(type) || field.Name == "<>4__this")
            && !field.Module.ResolveField(field.MetadataToken)!.FieldType.IsGenericParameter
        );

    /// <summary>
    /// The backing fields of the public auto-properties that a serializer reads. Other properties are left out, because their getters could
    /// take a lock.
    /// </summary>
    private static FieldInfo[] PropertiesOf(Type type) =>
        [
            .. from field in Shape.FieldsOf(type)
            where field.Name.StartsWith('<') && !Shape.IsScalar(field.FieldType)
            let property = field.DeclaringType!.GetProperty(field.Name[1..].Split('>')[0], Declared)
            where property is { GetMethod.IsPublic: true }
            where !property.CustomAttributes.Any(static one => one.AttributeType.Name.Contains("Ignore", StringComparison.Ordinal))
            where field.Name.EndsWith("Field", StringComparison.Ordinal)
            select field,
        ];

    private void Visit(ControlledThread thread, object? operand, string member, List<Access> accesses)
    {
        if (operand is null || ++_visits > VisitsMax || thread.Scheduler.Host.IsShared(operand))
        {
            return;
        }

        if (operand is Delegate function)
        {
            if (member == MemberNames.Invoked)
            {
                VisitTarget(thread, function, accesses);
            }

            return;
        }

        var effect = EffectOf(operand.GetType(), member);
        if (operand is Array array)
        {
            if (effect.Use == Use.Read && Extent.Of(array, 0, array.LongLength) is { } all)
            {
                accesses.Add(new(thread, array, Use.Read) { Extent = all, Gap = GapKinds.SharedObject });
            }
        }
        else if (effect.Use != Use.None && effect.When?.Invoke(operand) != false)
        {
            accesses.Add(new(thread, operand, effect.Use) { Gap = effect.Gap });
        }

        foreach (var source in effect.Sources)
        {
            Visit(thread, source.GetValue(operand), effect.OnSources, accesses);
        }

        foreach (var part in effect.Exposed)
        {
            if (member == MemberNames.AsPart || effect.Gap != GapKinds.None)
            {
                _uncertain.Enqueue(part.GetValue(operand));
            }
            else
            {
                VisitOnce(thread, part.GetValue(operand), accesses);
            }
        }

        if (effect.FindParts is not null)
        {
            VisitParts(thread, effect.FindParts, operand, effect.OnParts, accesses);
        }
    }

    private void VisitOnce(ControlledThread thread, object? part, List<Access> accesses)
    {
        if (part is not null && _reached.Add(part))
        {
            Visit(thread, part, MemberNames.AsPart, accesses);
        }
    }

    private void VisitTarget(ControlledThread thread, Delegate function, List<Access> accesses)
    {
        var target = function.Target;
        var use = target is null ? Use.None : EffectOf(target.GetType(), "Add").Use;
        if (use == Use.Unfollowed)
        {
            Visit(thread, target, MemberNames.Invoked, accesses);
        }
        else if (use != Use.None)
        {
            var method = function.Method;
            Visit(thread, IsOwn(method.Module.Assembly) ? null : target, string.Intern(MemberNames.OfBase + method.Name), accesses);
        }
    }

    /// <summary>
    /// Visits the parts of parts, and those of unverified objects, to any depth. The call may not use them: the ToString of a response
    /// reads the headers of its content, but not those of its request. They come last, so that the limit drops them first.
    /// </summary>
    private void VisitUncertain(ControlledThread thread, List<Access> accesses)
    {
        var first = accesses.Count;
        while (_uncertain.TryDequeue(out var part))
        {
            VisitOnce(thread, part, accesses);
        }

        for (var at = first; at < accesses.Count; at++)
        {
            // A call that may not happen orders no threads.
            var use = accesses[at].Use == Use.Synchronize ? Use.Read : accesses[at].Use;
            accesses[at] = accesses[at] with { Use = use, IsUncertain = true };
        }
    }

    /// <summary>Visits the items or children of an object without preemption, because enumerating them may run rewritten code.</summary>
    private void VisitParts(ControlledThread thread, Func<object, IEnumerable> find, object whole, string member, List<Access> accesses)
    {
        thread.AtomicDepth++;
        try
        {
            foreach (var part in find(whole).Cast<object?>().TakeWhile(_ => _visits <= VisitsMax))
            {
                Visit(thread, part, member, accesses);
            }
        }
        finally
        {
            thread.AtomicDepth--;
        }
    }

    private bool IsOwn(Assembly assembly) => isRewritten(assembly) || assembly == typeof(Operands).Assembly;

    private Effect EffectOf(Type type, string member)
    {
        // Member names are interned string literals, so they can be compared by reference.
        var members = _effects.GetValueOrDefault(type) ?? (_effects[type] = [with(ReferenceEqualityComparer.Instance)]);
        return members.GetValueOrDefault(member) ?? (members[member] = Describe(type, member));
    }

    private Effect Describe(Type type, string member)
    {
        var isOfBase = member.StartsWith(MemberNames.OfBase, StringComparison.Ordinal);
        var name = isOfBase ? member[MemberNames.OfBase.Length..] : member;
        var effect = Describe(type, name, isOfBase);
        return name == MemberNames.Serialized && !IsView(type) && Parts.ItemFinderOf(type) is { } items
            ? effect with
            {
                FindParts = items,
                OnParts = MemberNames.Serialized,
            }
            : effect;
    }

    private Effect Describe(Type type, string name, bool isOfBase)
    {
        if (type.IsArray)
        {
            // Other uses of an array are reported with their element ranges. See MemoryOperands.
            return name is MemberNames.Enumerated or MemberNames.Serialized ? new(Use.Read, [], "") : Effect.Nothing;
        }

        // A part of the user's own class may lock in its overrides, and being a part orders no threads.
        if (name == MemberNames.AsPart && (IsOwn(type.Assembly) || ThreadSafety.Synchronizes(type)))
        {
            return Effect.Nothing;
        }

        if (ThreadSafety.Synchronizes(type) && (IsOwn(type.Assembly) || UnsafeMembers.Of(type, name) is null))
        {
            return new(name.EndsWith("ReadLock", StringComparison.Ordinal) ? Use.Acquire : Use.Synchronize, [], "");
        }

        // Find the nearest base class that is not rewritten, such as a dictionary. Only the state of such a class needs watching here,
        // because rewritten code reports its own accesses.
        var library = type;
        for (; IsOwn(library.Assembly); library = library.BaseType!)
        {
            if (!isOfBase && Overrides(library, name))
            {
                return Effect.Nothing;
            }
        }

        while (library != type && library.IsAbstract)
        {
            library = library.BaseType!;
        }

        if (library == typeof(object) || library == typeof(MarshalByRefObject))
        {
            return name == MemberNames.Serialized ? new(Use.None, PropertiesOf(type), MemberNames.Serialized) : Effect.Nothing;
        }

        return ThreadSafety.IsBaseLibrary(library.Assembly) ? DescribeLibrary(library, name, isOfBase) : DescribeForeign(library, name);
    }

    private static Effect DescribeLibrary(Type type, string member, bool isOfBase) =>
        ThreadSafety.Of(type) switch
        {
            _ when UnsafeMembers.Of(type, member) is { } rule => new(rule.Use, [], "") { When = rule.When },
            _ when ThreadSafety.Synchronizes(type) => new(Use.Synchronize, [], ""),
            Safety.Immutable => Effect.Nothing,
            Safety.Synchronized => Effect.Nothing with { Exposed = Parts.ExposedBy(type, member) },
            Safety.Unverified when type.DeclaringType?.Name != "MatchCollection" => DescribeForeign(type, member),
            _ when IsView(type) => DescribeView(type, member, isCopy: isOfBase && type.IsValueType),
            _ when type.IsValueType => Effect.Nothing,
            _ => DescribeUnsafe(type, member),
        };

    private static Effect DescribeUnsafe(Type type, string member)
    {
        // Disposing a wrapper does not count as an access to its inner stream: a wrapper that leaves the stream open is often disposed
        // outside the lock.
        var use = ThreadSafety.UseOf(type, member);
        var inner = use == Use.None || member is "Dispose" or "DisposeAsync" or "Close" ? [] : Parts.InnerOf(type);
        return new(use, inner, use == Use.Write ? MemberNames.Written : MemberNames.Enumerated)
        {
            Exposed = [.. Parts.ExposedBy(type, member).Except(inner)],
            FindParts = Parts.FinderOf(type, member),
            OnParts = use == Use.Write ? MemberNames.Written : MemberNames.Serialized,
        };
    }

    /// <summary>
    /// Whether a class overrides a member. An override of <c>InsertItem</c> counts as an override of Add, Remove and the other changes of a
    /// collection. The override might take a lock, so only its calls of the base class are checked.
    /// </summary>
    private static bool Overrides(Type level, string member) =>
        Array.Exists(level.GetMethods(Declared), method =>
            method.IsVirtual
            && (
                method.Name.Split('.')[^1] == member
                || (method.Name == "InsertItem" && member is "Add" or "Insert" or "Remove" or "RemoveAt" or "Clear" or "Move" or "set_Item")
            )
        );

    /// <summary>
    /// The effect of a call on a type that is not rewritten, and whose safety is unknown. A generated proxy, such as a mock, passes
    /// its calls on to rewritten code. For other types, a conflict is reported as a gap (unchecked behaviour), which the test's options can
    /// accept.
    /// </summary>
    private static Effect DescribeForeign(Type type, string member) =>
        ThreadSafety.Of(type) switch
        {
            _ when type.Assembly.IsDynamic => new(Use.Unwatched, [], ""),
            Safety.Unsafe or Safety.Unverified when !type.IsValueType => new(ThreadSafety.UseOf(type, member), [], "")
            {
                Gap = GapKinds.SharedObject,
                Exposed = Parts.ExposedBy(type, member),
            },
            _ => Effect.Nothing,
        };

    private static Effect DescribeView(Type view, string member, bool isCopy)
    {
        var read =
            member == MemberNames.Serialized || view.Name.Contains("Descendant", StringComparison.Ordinal)
                ? MemberNames.Serialized
                : MemberNames.Enumerated;

        // Threads can safely share a query, because each gets an enumerator of its own. They must not share that enumerator.
        if (member is "MoveNext" or "Reset")
        {
            return new(isCopy ? Use.None : Use.Write, SourcesOf(view), read);
        }

        var runsQuery = member == MemberNames.Counted && (Shape.IsIn(view, "System.Linq") || view.Name.StartsWith('<'));
        return (runsQuery ? Use.Read : ThreadSafety.UseOf(view, member)) switch
        {
            Use.None => Effect.Nothing,
            Use.Write => new(Use.None, SourcesOf(view), "Add"),
            _ => new(Use.None, SourcesOf(view), Shape.IsIn(view, "System.Linq") ? MemberNames.Enumerated : read),
        };
    }

    /// <param name="Use">What happens to the object itself.</param>
    /// <param name="Sources">The fields that lead to other objects.</param>
    /// <param name="OnSources">The pseudo-member (see MemberNames) that says how the objects in those fields are used.</param>
    private sealed record Effect(Use Use, FieldInfo[] Sources, string OnSources)
    {
        public static Effect Nothing { get; } = new(Use.None, [], "");

        /// <inheritdoc cref="Access.Gap"/>
        public GapKinds Gap { get; init; }

        /// <summary>The states of the object in which <see cref="Use"/> applies; null for all.</summary>
        public Predicate<object>? When { get; init; }

        /// <inheritdoc cref="Parts.ExposedBy"/>
        public FieldInfo[] Exposed { get; init; } = [];

        /// <summary>Finds further objects, such as its items or its children.</summary>
        public Func<object, IEnumerable>? FindParts { get; init; }

        /// <summary>The pseudo-member (see MemberNames) that says how the objects that FindParts returns are used.</summary>
        public string OnParts { get; init; } = "";
    }
}
