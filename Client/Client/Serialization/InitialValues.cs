using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>
/// The values that the members of a type have if JSON lacks them. Each comes from the default of its parameter or from its own initializer,
/// so no object is constructed for it, and no counter of the application advances. Safe for concurrent use.
/// </summary>
internal sealed class InitialValues(Shape shape)
{
    private readonly ConcurrentDictionary<string, object?> _values = new(StringComparer.Ordinal);

    private ConstructorCode Code => shape.Construction.Code;

    /// <summary>For the members whose initializers cannot be run alone.</summary>
    private object? Sample => field ??= shape.Type.IsAbstract ? null : Declarations.Try(shape.Construction.Create);

    /// <summary>Returns the value, which must not be changed; null if it is unknown.</summary>
    public object? Of(Member member) => _values.GetOrAdd(member.Name, _ => Declarations.Try(() => Evaluate(member, () => Sample)));

    /// <summary>Returns the value if a second object would start with an equal one; otherwise null.</summary>
    public object? ConstantOf(Member member, Func<object?, object?, bool> areEqual) =>
        Of(member) is { } value
        && !value.Equals(Declarations.DefaultOf(member.Type))
        && areEqual(value, Declarations.Try(() => Evaluate(member, shape.Construction.Create)))
            ? value
            : null;

    /// <summary>Whether a member starts with anything but null or zero.</summary>
    public bool Has(Member member)
    {
        if (Of(member) is { } value)
        {
            return !value.Equals(Declarations.DefaultOf(member.Type));
        }

        var fields = member.Field is { } field ? [field] : new MethodEffects(shape.Type, member.Getter).Reads;
        return member.Property?.AssociatedParameter is not { IsMemberInitializer: false }
            && fields.Any(one =>
                Code.Computed.Contains(one)
                || Code.Initializers.Exists(first => first.Field == one && (!first.IsInert || member.Field is null))
            );
    }

    /// <summary>Whether no constructor gives a member anything but its initializer, as in <c>Kind { get; } = "order"</c>.</summary>
    public bool IsFixed(Member member) =>
        member is { Role: MemberRole.Backed, Field: { IsInitOnly: true } field }
        && shape.Of(member.Type).Kind == ShapeKind.Leaf
        && Of(member) is not null
        && Array.TrueForAll(Declarations.OwnConstructorsOf(shape.Type), constructor =>
            new ConstructorCode(constructor) is var code
            && !code.Computed.Contains(field)
            && !code.Arguments.ContainsKey(field)
            && code.Initializers.Count(one => one.Field == field) == 1
        );

    /// <summary>Whether other objects start with the very same collection, so that it must not be filled.</summary>
    public bool IsShared(Member member, object items) =>
        ReferenceEquals(items, Items.Unwrap(Of(member)))
        || Code.Statics.Any(one => ReferenceEquals(items, one.GetValue(null)))
        || (member.Field is null && Sample is { } other && ReferenceEquals(items, member.GetKept(other)));

    private object? Evaluate(Member member, Func<object?> create)
    {
        var field = member.Field;
        var isCollection = shape.Of(member.StoredType).HasItems;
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
        if (!RuntimeFeature.IsDynamicCodeSupported || (isUnknown && isCollection && shape.Construction.HasEmptyConstructor))
        {
            return create() is { } sample ? member.GetStored(sample) : null;
        }

        var last = isUnknown || shape.Type.IsAbstract ? null : Code.Initializers.FindLast(one => one.Field == field);
        if (last is null || !(last.IsInert || isCollection))
        {
            return null;
        }

        var blank = Declarations.Blank(shape.Type);
        last.Run(blank);
        return field!.GetValue(blank);
    }
}
