using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization.Released;

/// <summary>
/// Describes a type as release 0.9 does, from the IL of its constructors and accessors. Only a machine below cluster level 11 uses it.
/// </summary>
/// <remarks>
/// Its replicas must agree with those of that release, and its log must replay as it did. For
/// <c>record Bill(string Id) { int Days { get; init; } = 30; }</c>, the 30 is in the id of a digest, and no object can show it without an
/// invented argument. So this must never change.
/// </remarks>
internal sealed class Level10Behavior(Shape shape) : Behavior(shape)
{
    private readonly ConcurrentDictionary<string, object?> _values = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _hasValues = new(StringComparer.Ordinal);

    public override Func<object>? Initialize => RuntimeFeature.IsDynamicCodeSupported ? RunInitializers : null;

    private ConstructorInfo[] Constructors => field ??= Declarations.OwnConstructorsOf(Shape.Type);

    private ConstructorInfo? Constructor =>
        Shape.IsCreatable
            ? Shape.Info!.ConstructorAttributeProvider as ConstructorInfo
                ?? Array.Find(Constructors, static one => one.GetParameters() is [])
            : Constructors.FirstOrDefault();

    private ConstructorCode Code => field ??= new(Constructor);

    private bool HasEmptyConstructor => Shape.Info!.CreateObject is not null || Constructors.FirstOrDefault()?.GetParameters() is [];

    private Func<object> Create =>
        field ??= Shape.Info!.CreateObject ?? Shape.Construction.CreateEmpty ?? Initialize ?? EmptyArguments.FactoryOf(Shape.Type);

    public override object? InitialOf(Member member, object? owner = null) =>
        _values.GetOrAdd(member.Name, static (_, call) => call.Self.SecondInitialOf(call.Member), (Self: this, Member: member));

    public override bool HasInitial(Member member, object? owner = null) => _hasValues.GetOrAdd(member.Name, _ => FindInitial(member));

    public override bool MayKeep(Member member, List<FieldInfo> unpaired)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
        {
            return base.MayKeep(member, unpaired);
        }

        var effects = new MethodEffects(Shape.Type, member.Getter);
        return effects.Reads.Any(one => unpaired.Contains(one) || Declarations.IsIgnored(one))
            && (effects.Writes.Any(static one => !one.IsStatic) || effects.Calls.All(OnlyReads));

        static bool OnlyReads(MethodBase called) =>
            called is MethodInfo { IsSpecialName: true, IsStatic: false }
            || Items.IsView((called as MethodInfo)?.ReturnType ?? called.DeclaringType!);
    }

    public override bool IsUnused(FieldInfo field) =>
        Declarations.OverrideOf(field, Shape.Type) is { } getter && !new MethodEffects(Shape.Type, getter).Reads.Contains(field);

    public override bool StoresField(Member member, object owner) => true;

    public override FieldInfo? FieldBehind(Member member) => member.Field ?? MethodEffects.FieldReturnedBy(member.Getter);

    public override bool IsFixed(Member member) =>
        member is { Role: MemberRole.Backed, Field: { IsInitOnly: true } field }
        && Shape.Of(member.Type).Kind == ShapeKind.Leaf
        && InitialOf(member) is not null
        && Array.TrueForAll(Constructors, constructor =>
            new ConstructorCode(constructor) is var code
            && !code.Computed.Contains(field)
            && !code.Arguments.ContainsKey(field)
            && code.Initializers.Count(one => one.Field == field) == 1
        );

    /// <summary>That release leaves each object to System.Text.Json that it can make.</summary>
    public override bool RestoresArguments() =>
        !Shape.IsCreatable || NeedsSurrogate(Items.SurrogateOf) || (!Shape.HasFieldsBeside(Shape.Sent) && OverwritesInitialValue());

    public override bool ConstructsStates(bool hasIds) =>
        !((hasIds && Shape.CanHaveIdsWithin) || NeedsSurrogate(Items.StoredSurrogateOf))
        && !OverwritesInitialValue()
        && !Array.Exists(Shape.Construction.Arguments, one => one is not null && (one.Setter is not { IsPublic: true } || MayChange(one)));

    protected override object? DeclaredInitialOf(Member member) => InitialOf(member);

    protected override object? SecondInitialOf(Member member) => Declarations.Try(() => Evaluate(member));

    protected override bool IsShadowed(Member member) =>
        IsHandWritten(member)
        || Shape.Stored.Any(one => IsHandWritten(one) && new MethodEffects(Shape.Type, one.Setter).Writes.Contains(member.Field!))
        || (Shape.HasFieldsBeside(Shape.Stored) && MayChange(member));

    protected override bool MayShow(Member view, Member member) =>
        member.IsIncluded
        && (
            Shape.Of(view.Type).HasItems
                ? new MethodEffects(Shape.Type, view.Getter).Reads.Contains(member.Field!)
                : MethodEffects.FieldReturnedBy(view.Getter) == member.Field
        );

    protected override bool MayThrow(Member member) => !member.IsAutomatic && new MethodEffects(Shape.Type, member.Getter).Throws;

    protected override bool IsComputed(Member member) => member.Field is { } field && Code.Computed.Contains(field);

    private static bool IsHandWritten(Member member) =>
        member is { Role: MemberRole.Settable, IsAutomatic: false }
        && !(
            member.Field is { } field
            && MethodEffects.FieldReturnedBy(member.Getter) == field
            && (member.Setter is null || MethodEffects.FieldAssignedBy(member.Setter) == field)
        );

    private bool NeedsSurrogate(Func<Shape, Type?> surrogateOf) =>
        Array.Exists(Shape.Members, one =>
            one is { Property.AssociatedParameter: not null, HasConverter: false } && surrogateOf(Shape.Of(one.Type)) is not null
        );

    /// <summary>A generated context would overwrite that of an init property which the JSON lacks.</summary>
    private bool OverwritesInitialValue() =>
        Array.Exists(Shape.Members, one => one.Property?.AssociatedParameter is { IsMemberInitializer: true } && HasInitial(one));

    private bool MayChange(Member member) =>
        member.Property?.AssociatedParameter is { IsMemberInitializer: false } parameter
        && Instruction.Of(Constructor).Length > 0
        && (member.Field is null || Code.Arguments.GetValueOrDefault(member.Field)?.Position != parameter.Position);

    private bool FindInitial(Member member)
    {
        if (InitialOf(member) is { } value)
        {
            return !value.Equals(Declarations.DefaultOf(member.Type));
        }

        var fields = member.Field is { } field ? [field] : new MethodEffects(Shape.Type, member.Getter).Reads;
        return member.Property?.AssociatedParameter is not { IsMemberInitializer: false }
            && fields.Any(one =>
                Code.Computed.Contains(one)
                || Code.Initializers.Exists(first => first.Field == one && (!first.IsInert || member.Field is null))
            );
    }

    private object RunInitializers()
    {
        var made = Declarations.Blank(Shape.Type);
        Code.Initializers.ForEach(one => one.Run(made));
        foreach (var (field, parameter) in Code.Arguments)
        {
            field.SetValue(made, Declarations.DefaultOf(parameter));
        }

        return made;
    }

    private object? Evaluate(Member member)
    {
        var field = member.Field;
        var isCollection = Shape.Of(member.StoredType).HasItems;
        if (field is not null && Code.Arguments.TryGetValue(field, out var parameter))
        {
            return Declarations.DefaultOf(parameter);
        }

        if (member.Property?.AssociatedParameter is { IsMemberInitializer: false } argument)
        {
            return argument.HasDefaultValue ? argument.DefaultValue : null;
        }

        // A collection is needed for its comparer, wherever that comes from.
        var isUnknown = field is null || Code.Computed.Contains(field);
        if (!RuntimeFeature.IsDynamicCodeSupported || (isUnknown && isCollection && HasEmptyConstructor))
        {
            return Shape.Type.IsAbstract ? null : member.GetStored(Create());
        }

        var last = isUnknown || Shape.Type.IsAbstract ? null : Code.Initializers.FindLast(one => one.Field == field);
        if (last is null || !(last.IsInert || isCollection))
        {
            return null;
        }

        var blank = Declarations.Blank(Shape.Type);
        last.Run(blank);
        return field!.GetValue(blank);
    }
}
