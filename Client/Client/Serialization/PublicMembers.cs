using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>What other code can see of the objects of a type. Safe for concurrent use.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Declarations.Unchecked)]
internal sealed class PublicMembers(Shape shape, Shapes all)
{
    private readonly ConcurrentDictionary<FieldInfo, MethodInfo[]> _fillers = new();

    /// <summary>
    /// The members that can be asked without an effect: the getters that JSON calls anyway, those that a subclass hides, those that guard a value, a hand-written
    /// <c>ToString</c>, and methods that only compute a single value from fields.
    /// </summary>
    public (string Name, Type Type, Func<object, object?> Ask)[] Questions =>
        field ??= [
            .. shape
                .Members.Where(static one => one.Property is not null && (!one.IsAutomatic || one.Role == MemberRole.Backed))
                .Select(static one => (one.SourceName, one.Type, (Func<object, object?>)one.Get)),
            .. Declarations
                .MethodsOf(shape.Type)
                .Where(IsQuestion)
                .Select(static one => (one.Name.Replace("get_", "", StringComparison.Ordinal), one.ReturnType, CallerOf(one))),
        ];

    /// <summary>Whether the application has written <c>Equals</c> by hand. That of a record also compares caches.</summary>
    public bool HasOwnEquals { get; } =
        Declarations.MethodsOf(shape.Type).Any(static one => one.Name == nameof(Equals) && !Declarations.IsGenerated(one));

    /// <summary>Whether an object may be more than its declarations show: one of an unlisted subclass, or a static instance.</summary>
    public bool CanSurprise => !shape.Type.IsSealed || StaticFields.Length > 0;

    /// <summary>Whether a message has had such an object, or a comparer without a name. Its type is then no longer plain data.</summary>
    public bool HasSurprised { get; private set; }

    /// <summary>The fields like <c>Roles.Admin</c>, if <c>==</c> compares objects by reference.</summary>
    private FieldInfo[] StaticFields =>
        field ??=
            shape.Type.IsValueType
            || shape.Type.IsAbstract
            || Declarations.MethodsOf(shape.Type).Any(static one => one.Name == "op_Equality")
                ? []
                : [.. all.StaticsOf(shape.Type).Where(CanRead).OrderByDescending(static one => one.IsInitOnly)];

    /// <summary>Returns the static field that holds an object now; null if there is none.</summary>
    public FieldInfo? FindStatic(object value)
    {
        foreach (var field in StaticFields)
        {
            if (ReferenceEquals(field.GetValue(null), value))
            {
                return field;
            }
        }

        return null;
    }

    /// <summary>Called for each object that is written as this type.</summary>
    public void Observe(object value)
    {
        if (!HasSurprised && (value.GetType() != shape.Type || FindStatic(value) is not null))
        {
            NoteSurprise();
        }
    }

    /// <summary>Called for each collection that is written as this type. JSON has only its items, whatever else its own class has.</summary>
    public void ObserveCollection(object items)
    {
        if (HasSurprised || (items.GetType() == shape.Type && !Items.IsView(shape.Type)) || Items.IsQuery(items))
        {
            return;
        }

        // A comparer travels by its name only if the member's type can have one, and no view hides it.
        var inner = Items.Unwrap(items)!;
        var actual = shape.Of(inner.GetType());
        var isNamed = ReferenceEquals(inner, items) && Comparers.CanHave(shape);
        if (actual.OwnValues.Length > 0 || actual.IsSorted || (!isNamed && Comparers.Of(shape, inner) is not null))
        {
            NoteSurprise();
        }
    }

    public void NoteSurprise()
    {
        if (!HasSurprised)
        {
            HasSurprised = true;
            all.CountSurprise();
        }
    }

    /// <summary>Calls the getters that assign a field, also private and ignored ones, and <c>GetHashCode</c> if that does.</summary>
    public void FillCache(FieldInfo cache, object owner)
    {
        var fillers = Declarations
            .MethodsOf(shape.Type)
            .Where(one => one.GetParameters() is [] && (one.IsSpecialName || one.Name == nameof(GetHashCode)) && !one.IsStatic);
        foreach (
            var filler in _fillers.GetOrAdd(cache, _ =>
                [.. fillers.Where(one => new MethodEffects(shape.Type, one).Writes.Contains(cache))]
            )
        )
        {
            _ = Declarations.Try(() => filler.Invoke(owner, null));
        }
    }

    /// <summary>The static constructor of its class may throw.</summary>
    private static bool CanRead(FieldInfo field) => Declarations.Try(() => field.GetValue(null) ?? field) is not null;

    private static Func<object, object?> CallerOf(MethodInfo method) => owner => method.Invoke(owner, null);

    private bool IsQuestion(MethodInfo method)
    {
        // An explicit implementation of an interface is private and final.
        if (method.IsStatic || method.ContainsGenericParameters || method.GetParameters() is not [] || !(method.IsPublic || method.IsFinal))
        {
            return false;
        }

        if (method.Name is nameof(ToString) or nameof(GetHashCode))
        {
            return method.Name == nameof(ToString) && !Declarations.IsGenerated(method);
        }

        var property = Array.Find(method.DeclaringType!.GetProperties(Declarations.Declared), one => one.GetMethod == method);
        if (Declarations.IsIgnored(property))
        {
            // Such a getter is ignored because it throws, and not because its field holds no data.
            var effects = new MethodEffects(shape.Type, method);
            return effects.Throws
                && Array.Exists(shape.Members, one =>
                    one is { Role: MemberRole.Transient, Field.IsInitOnly: true }
                    && effects.Reads.Contains(one.Field)
                    && shape.Of(one.Type).IsReadable
                );
        }

        if (property is not null)
        {
            var isHidden = Array.Exists(shape.Members, one =>
                one.Role == MemberRole.Hidden && one.Field == MethodEffects.FieldReturnedBy(method)
            );
            return isHidden && Declarations.IsGenerated(method);
        }

        var code = Instruction.Of(method);
        return method.ReturnType != typeof(void)
            && code.Length > 0
            && shape.Of(method.ReturnType).Kind == ShapeKind.Leaf
            && !Array.Exists(code, static one => one.Code == OpCodes.Callvirt || one.Code == OpCodes.Newobj)
            && new MethodEffects(shape.Type, code) is { Writes.Count: 0, Calls.Count: 0 };
    }
}
