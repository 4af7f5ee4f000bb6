using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>
/// Makes the objects of a type where System.Text.Json cannot pass the members to a constructor. A constructor gets only real values as its
/// arguments: an object starts with the <see cref="ConstructorCode.Initializers"/>, and then gets its members.
/// </summary>
internal sealed class Construction
{
    private readonly Shape _shape;
    private readonly ConstructorInfo[] _constructors;

    public Construction(Shape shape)
    {
        _shape = shape;
        _constructors = Declarations.OwnConstructorsOf(shape.Type);
        var isCreatable = shape.Info?.Kind == JsonTypeInfoKind.Object && shape.IsCreatable;
        var empty = Array.Find(_constructors, static one => one.GetParameters() is []);
        Constructor = isCreatable ? shape.Info!.ConstructorAttributeProvider as ConstructorInfo ?? empty : _constructors.FirstOrDefault();
        Code = new(Constructor);
        Arguments = Array.FindAll(shape.Members, static one => one.Property?.AssociatedParameter is not null);
    }

    /// <summary>The constructor that System.Text.Json calls, or else the one with the fewest parameters.</summary>
    public ConstructorInfo? Constructor { get; }

    public ConstructorCode Code { get; }

    /// <summary>The members that System.Text.Json passes to the constructor, or to an object initializer.</summary>
    public Member[] Arguments { get; }

    /// <summary>Makes an object with its initial values.</summary>
    public Func<object> Create => field ??= _shape.Info!.CreateObject ?? FindFactory();

    /// <summary>The hash codes that an object which has been read computes again, in its own process.</summary>
    public Member[] FreshHashes => field ??= Array.FindAll(_shape.Members, one => one.IsHash && Recomputes(one));

    /// <summary>The ignored numbers that a constructor computes in a type with its own <c>GetHashCode</c>, which may return one.</summary>
    public FieldInfo[] IgnoredHashes =>
        field ??= [
            .. from one in Declarations.FieldsOf(_shape.Type)
            where one.FieldType.IsPrimitive && Declarations.IsIgnored(Declarations.DeclarationOf(one))
            where HashFields.MethodOf(_shape.Type) is not null
            where Array.Exists(_constructors, constructor => new ConstructorCode(constructor).Computed.Contains(one))
            select one,
        ];

    /// <summary>Whether one of those is not computed by the constructor that System.Text.Json calls.</summary>
    public bool MayLoseHash => IgnoredHashes.Length > 0 && !(_shape.IsCreatable && Code.Computed.IsSupersetOf(IgnoredHashes));

    public bool HasEmptyConstructor => _shape.Info!.CreateObject is not null || _constructors.FirstOrDefault()?.GetParameters() is [];

    /// <summary>Whether the constructor may change a member's argument, as <c>Amount = -amount</c> does.</summary>
    public bool MayChange(Member member) =>
        member.Property?.AssociatedParameter is { IsMemberInitializer: false } parameter
        && Instruction.Of(Constructor).Length > 0
        && Declarations.IsOfApplication(_shape.Type)
        && (member.Field is null || Code.Arguments.GetValueOrDefault(member.Field)?.Position != parameter.Position);

    /// <summary>
    /// Whether the constructor may refuse a value that a member has got since it ran, or change the object in it a second time, as
    /// <c>lines.Add(fee)</c> does.
    /// </summary>
    public bool MayInterfere(Member member) =>
        Code.DoesMore
        && member.Property?.AssociatedParameter is { IsMemberInitializer: false }
        && (member.Setter is not null || member.Field is { IsInitOnly: false } || _shape.Of(member.Type).Kind != ShapeKind.Leaf);

    /// <summary>Whether the members can be set on an object that the constructor has not made.</summary>
    public bool CanBypass() =>
        Array.TrueForAll(Arguments, static one => one.FindSetter() is not null)
        // Without metadata for the fields, only the constructor can compute an ignored member.
        && (RuntimeFeature.IsDynamicCodeSupported || _shape.Info!.Properties.All(static one => one.Get is not null));

    /// <summary>Whether a generated context would overwrite the initial value of an init property that the JSON lacks.</summary>
    public bool OverwritesInitialValue() =>
        Array.Exists(Arguments, one => one.Property!.AssociatedParameter!.IsMemberInitializer && _shape.Initial.Has(one));

    /// <summary>Lets a contract make its objects with <see cref="Create"/> if asked to, and computes the fields that JSON lacks.</summary>
    /// <param name="type">The contract.</param>
    /// <param name="restored">The members that it reads.</param>
    /// <param name="bypasses">Whether the constructor that System.Text.Json would call must not get the members.</param>
    public void ApplyTo(JsonTypeInfo type, Member[] restored, bool bypasses)
    {
        (ConstructorInfo, Member[])? again = null;
        FieldInfo[] kept = [.. restored.Select(static one => one.Field).OfType<FieldInfo>()];
        if (type.CreateObject is null && _shape.IsCreatable)
        {
            if (!bypasses || !CanBypass())
            {
                return;
            }

            var arguments = Arguments.Where(static one => !one.Property!.AssociatedParameter!.IsMemberInitializer);
            if (Constructor is not null && _shape.HasFieldsBeside(restored))
            {
                again = (Constructor, [.. arguments.OrderBy(static one => one.Property!.AssociatedParameter!.Position)]);

                // The constructor must not reset a field that an accessor has filled.
                var used =
                    from member in restored
                    where member.Field is null
                    from field in new MethodEffects(_shape.Type, member.Getter).Reads
                    where !field.IsStatic && _shape.Type.IsAssignableTo(field.DeclaringType)
                    select field;
                kept = [.. kept.Union(used.Except(Code.Computed))];
            }
        }
        else
        {
            // A constructor without parameters is the application's way to make an object for JSON. It only cannot know the hash code.
            var lacking = _shape.Members.Except(restored).Where(one => one.IsHash || !HasEmptyConstructor);
            var ignored = HasEmptyConstructor
                ? IgnoredHashes
                : Declarations.FieldsOf(_shape.Type).Where(Declarations.IsIgnored).Union(IgnoredHashes);
            again = Bind(restored, [.. lacking.Select(static one => one.Field).OfType<FieldInfo>(), .. ignored]);

            // The object has its initial values already, and setters may have changed them.
            var computed = new ConstructorCode(again?.Item1).Computed;
            kept = [.. kept.Union(Declarations.FieldsOf(_shape.Type).Except(computed))];
        }

        type.CreateObject ??= Create;
        if (again is var (constructor, members))
        {
            type.OnDeserialized = (value => RunAgain(constructor, members, kept, value)) + type.OnDeserialized;
        }
    }

    /// <summary>
    /// Runs a constructor on an object that has been read, and puts back what was read. That computes the other fields, such as
    /// <c>[JsonIgnore] int Count { get; } = Lines.Count</c>, from the real arguments.
    /// </summary>
    private void RunAgain(ConstructorInfo constructor, Member[] arguments, FieldInfo[] kept, object value)
    {
        var read = Array.ConvertAll(kept, field => (field, field.GetValue(value)));
        var passed = arguments.Select((one, i) => ArgumentOf(one, constructor.GetParameters()[i], value)).ToArray();
        if (value is ValueType && Array.Exists(constructor.GetParameters(), one => passed[one.Position] is null && ForbidsNull(one)))
        {
            // The constructor has not made this struct: it is a default, such as the value of a failed result.
            return;
        }

        try
        {
            constructor.Invoke(value, BindingFlags.DoNotWrapExceptions, null, passed, null);
        }
        catch (Exception failure) when (!_shape.IsCreatable && failure is not OutOfMemoryException)
        {
            // The object has changed since its constructor accepted it. The comparison names each field that is wrong without this run.
        }

        foreach (var (field, stored) in read)
        {
            field.SetValue(value, stored);
        }
    }

    private static bool ForbidsNull(ParameterInfo parameter) =>
        new NullabilityInfoContext().Create(parameter).WriteState == NullabilityState.NotNull;

    private static object? ArgumentOf(Member member, ParameterInfo parameter, object owner) =>
        member.Field is { } field && field.FieldType.IsAssignableTo(parameter.ParameterType) ? field.GetValue(owner) : member.Get(owner);

    /// <summary>Finds a constructor that computes one of some fields, and whose arguments the restored members have.</summary>
    private (ConstructorInfo, Member[])? Bind(Member[] restored, FieldInfo[] fields)
    {
        foreach (var constructor in fields.Length > 0 ? _constructors : [])
        {
            var code = new ConstructorCode(constructor);
            var members = Array.ConvertAll(constructor.GetParameters(), parameter =>
                Array.Find(restored, one => !one.IsHash && Holds(one, parameter, code))!
            );
            if (members.Length > 0 && Array.TrueForAll(members, static one => one is not null) && code.Computed.Overlaps(fields))
            {
                return (constructor, members);
            }
        }

        return null;

        static bool Holds(Member member, ParameterInfo parameter, ConstructorCode code) =>
            (member.Field is not null && code.Arguments.GetValueOrDefault(member.Field)?.Position == parameter.Position)
            || (
                member.Type.IsAssignableTo(parameter.ParameterType)
                && member.SourceName.TrimStart('_').Equals(parameter.Name, StringComparison.OrdinalIgnoreCase)
            );
    }

    private bool Recomputes(Member hash) =>
        HashFields.LazyOf(_shape.Type).Contains(hash.Field)
        || Array.Exists(_shape.Stored, one => new MethodEffects(_shape.Type, one.Setter).Writes.Contains(hash.Field!))
        || Bind(_shape.Stored, [hash.Field!]) is not null;

    private Func<object> FindFactory()
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
        {
            // Native AOT has no IL, so only a whole constructor can give the initial values.
            return EmptyArguments.FactoryOf(_shape.Type);
        }

        return HasEmptyConstructor ? () => Declarations.Try(() => _constructors[0].Invoke([])) ?? Initialize() : Initialize;
    }

    private object Initialize()
    {
        var made = Declarations.Blank(_shape.Type);
        Code.Initializers.ForEach(one => one.Run(made));
        foreach (var (field, parameter) in Code.Arguments)
        {
            field.SetValue(made, Declarations.DefaultOf(parameter));
        }

        return made;
    }
}
