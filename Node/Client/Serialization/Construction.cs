using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>Lets a contract make its object first and then set the members, where the arguments of a constructor would not do.</summary>
internal sealed class Construction(JsonTypeInfo type, Shape shape, bool isState)
{
    private readonly Member[] _arguments = Array.FindAll(shape.Members, static one => one.Property?.AssociatedParameter is not null);

    private Member[] Restored => isState ? shape.Stored : shape.Sent;

    /// <summary>System.Text.Json takes no ids within arguments, and a cycle refers to an object before its constructor could run.</summary>
    private bool HasIdsWithin =>
        isState && type.Options.ReferenceHandler is not null && shape.Parts(isState).Any(static one => one.Kind != ShapeKind.Leaf);

    /// <summary>
    /// Whether the constructor would change a value again when it is read, as <c>Amount = -amount</c> does and <c>Name = name.Trim()</c>
    /// does not. One sample of numbers and texts decides.
    /// </summary>
    public static bool ChangesArguments(Shape shape)
    {
        if (shape.Info is not { CreateObject: null, ConstructorAttributeProvider: ConstructorInfo constructor })
        {
            return false;
        }

        var members = shape
            .Members.Where(static one => one.Property?.AssociatedParameter is { IsMemberInitializer: false })
            .OrderBy(static one => one.Property!.AssociatedParameter!.Position)
            .ToArray();
        var samples = Array.ConvertAll(members, one => SampleOf(shape.Of(one.Type).Type));
        return Construct(samples) is { } once
            && Construct(once) is { } twice
            && Enumerable.Range(0, samples.Length).Any(i => samples[i] is not null && !Equals(once[i], twice[i]));

        object?[]? Construct(object?[] arguments) =>
            Declarations.Try(() =>
            {
                var made = constructor.Invoke([.. arguments]);
                return Array.ConvertAll(members, one => one.Get(made));
            });
    }

    public void Apply()
    {
        if (type.CreateObject is not null || !NeedsFactory())
        {
            return;
        }

        type.CreateObject = shape.Create;
        if (shape.IsCreatable && shape.HasFieldsBeside(Restored) && shape.Info!.ConstructorAttributeProvider is ConstructorInfo constructor)
        {
            type.OnDeserialized = (value => RunAgain(constructor, value)) + type.OnDeserialized;
        }
    }

    public void ApplyToTuple()
    {
        var fields = Declarations.OwnFieldsOf(type.Type);
        if (type.CreateObject is not null || !HasIdsWithin || fields.Length == 0)
        {
            return;
        }

        type.CreateObject = shape.Create;
        foreach (var property in type.Properties)
        {
            property.Set = fields.Single(field => Declarations.IsNamedAfter(field, property.Name)).SetValue;
        }
    }

    private static object? SampleOf(Type type) =>
        Type.GetTypeCode(type) switch
        {
            TypeCode.String => "abc",
            TypeCode.DateTime => DateTime.UnixEpoch,
            >= TypeCode.Boolean and <= TypeCode.Decimal when !type.IsEnum => Convert.ChangeType(50, type, CultureInfo.InvariantCulture),
            _ => null,
        };

    private bool NeedsFactory()
    {
        if (!shape.IsCreatable)
        {
            return true;
        }

        // Without metadata for the fields, only the constructor can compute an ignored member.
        var hidesIgnored = !RuntimeFeature.IsDynamicCodeSupported && type.Properties.Any(static one => one.Get is null);
        if (hidesIgnored || !Array.TrueForAll(_arguments, static one => one.FindSetter() is not null))
        {
            return false;
        }

        if (
            HasIdsWithin || Array.Exists(_arguments, one => !one.HasConverter && Items.SurrogateOf(shape.Of(one.Type), isState) is not null)
        )
        {
            return true;
        }

        // A generated context overwrites the initial value of an init property that the JSON lacks. And a hand-written constructor may
        // change or refuse a value that a state has reached later.
        return !shape.HasFieldsBeside(Restored)
            && Array.Exists(_arguments, one =>
                one.Property!.AssociatedParameter!.IsMemberInitializer
                    ? shape.HasInitialValue(one)
                    : isState && (one.Setter is not { IsPublic: true } || ChangesArguments(shape))
            );
    }

    /// <summary>
    /// Runs the constructor on an object that has been read, and puts back what was read. That computes the other fields, such as
    /// <c>[JsonIgnore] int Count { get; } = Lines.Count</c>, from the real arguments.
    /// </summary>
    private void RunAgain(ConstructorInfo constructor, object value)
    {
        var read = Restored.Select(static one => one.Field).OfType<FieldInfo>().Select(field => (field, field.GetValue(value))).ToArray();
        var arguments =
            from member in _arguments
            let parameter = member.Property!.AssociatedParameter!
            where !parameter.IsMemberInitializer
            orderby parameter.Position
            select member.Get(value);
        constructor.Invoke(value, BindingFlags.DoNotWrapExceptions, null, [.. arguments], null);
        foreach (var (field, stored) in read)
        {
            field.SetValue(value, stored);
        }
    }
}
