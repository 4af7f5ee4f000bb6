using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization;

/// <summary>The constructor with which the objects of a type are read, and the members that are its arguments.</summary>
/// <remarks>
/// It is the one that System.Text.Json calls, or else one without parameters, or else the longest whose parameters have the names of stored
/// members. The last two can be private. It may change an argument, as <c>lines.Add(fee)</c> does. So it never gets the mutable objects of
/// a value that is written, and a reader either does without it (<see cref="IsSkipped"/>) or is checked (<see cref="IsInDoubt"/>).
/// </remarks>
internal sealed class Construction
{
    private readonly Shape _shape;
    private readonly bool _copies;

    public Construction(Shape shape)
    {
        _shape = shape;
        var info = shape.Info!;
        var all = shape.Type.IsAbstract ? [] : Declarations.OwnConstructorsOf(shape.Type);
        var chosen = shape.IsCreatable ? info.ConstructorAttributeProvider as ConstructorInfo : null;
        var constructor = chosen
            ?? Array.Find(all, static one => one.GetParameters() is [])
            ?? Array.FindLast(all, one => Array.TrueForAll(one.GetParameters(), its => its.HasDefaultValue || Bind(its) is not null));
        Parameters = constructor?.GetParameters() ?? [];
        Constructor = Parameters.Length > 0 ? constructor : null;
        IsChosen = chosen is not null && Constructor is not null;
        IsBlankStruct = shape.Type.IsValueType && !IsChosen && (constructor is null || Constructor is not null);
        Arguments = Array.ConvertAll(Parameters, parameter => IsChosen ? FindChosen(parameter) : Bind(parameter));
        Defaults = Array.ConvertAll(Parameters, Declarations.DefaultOf);
        if (Constructor is null && !IsBlankStruct)
        {
            CreateEmpty = info.CreateObject
                ?? (constructor is null ? null : () => constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, [], null));
        }

        var isFSharp = IsChosen && IsFSharpRecord(shape.Type);
        IsPositional = isFSharp || (IsChosen && FindPositional());
        var types = Arguments.OfType<Member>().Select(one => shape.Of(one.Type)).ToList();
        if (shape.IsLevel10)
        {
            IsInDoubt = !IsPositional && !IsBlankStruct && types.Exists(static one => one.Kind != ShapeKind.Leaf);
        }
        else if (!isFSharp && types.Exists(one => one.CanChange || (!IsPositional && Comparers.MayHave(one))))
        {
            _copies = types.TrueForAll(ArgumentCopy.CanCopy);
            IsSkipped = _copies && (IsBlankStruct || AddsNothing());
            IsInDoubt = !IsSkipped && !IsBlankStruct;
        }
    }

    /// <summary>Calls the constructor without parameters; null if the type is made in another way.</summary>
    public Func<object>? CreateEmpty { get; }

    /// <summary>Null unless it has parameters.</summary>
    public ConstructorInfo? Constructor { get; }

    public ParameterInfo[] Parameters { get; }

    /// <summary>The argument of each parameter if JSON lacks it.</summary>
    public object?[] Defaults { get; }

    /// <summary>The member of each parameter; null where it gets its default.</summary>
    public Member?[] Arguments { get; }

    /// <summary>Whether System.Text.Json calls that constructor too, so that the application relies on its checks.</summary>
    public bool IsChosen { get; }

    /// <summary>Whether it is a struct that System.Text.Json makes as its default, without a constructor.</summary>
    public bool IsBlankStruct { get; }

    /// <summary>Whether it is a class without a usable constructor, so that none of its initializers can run.</summary>
    public bool IsBlankClass => CreateEmpty is null && Constructor is null && !_shape.Type.IsValueType && !_shape.IsCreatable;

    /// <summary>Whether the constructor is the primary one of a record, and so has no body.</summary>
    public bool IsPositional { get; }

    /// <summary>Whether it takes mutable objects, and has nothing to add to a whole message. Where a message needs it, it gets copies.</summary>
    public bool IsSkipped { get; }

    /// <summary>Whether it must get the mutable objects that were read, so that only a copy of a message shows if it changes them.</summary>
    public bool IsInDoubt { get; }

    /// <summary>Whether <see cref="Remake"/> leaves its object as it is.</summary>
    public bool CanRemake => Constructor is not null && !IsBlankStruct && (!IsInDoubt || (IsPositional && _copies));

    /// <summary>Runs the constructor with the fields of an object, and tells whether it assigns just those. Null if that needs reflection.</summary>
    public Predicate<object>? KeepsArguments =>
        field ??=
            Constructor is not null && Array.TrueForAll(Parameters, one => Arguments[one.Position]?.Field?.FieldType == one.ParameterType)
                ? Emitted.KeepsArguments(Constructor, Array.ConvertAll(Arguments, static one => one!.Field!))
                : null;

    /// <summary>Runs the constructor with the members of an object, and returns the new one.</summary>
    public object Remake(object owner) => Make(ArgumentsOf(owner));

    public object Make(object?[] arguments) => Constructor!.Invoke(BindingFlags.DoNotWrapExceptions, null, arguments, null);

    /// <summary>The members of an object, with copies of the mutable ones.</summary>
    public object?[] ArgumentsOf(object owner) =>
        Copy(Array.ConvertAll(Parameters, one => Arguments[one.Position] is { } member ? member.Get(owner) : Defaults[one.Position]));

    public object?[] Copy(ReadOnlySpan<object?> arguments, int valuesMax = int.MaxValue)
    {
        var (all, copy) = (arguments.ToArray(), new ArgumentCopy(valuesMax));
        for (var i = 0; _copies && i < all.Length; i++)
        {
            all[i] = Arguments[i] is { } member ? copy.Of(_shape.Of(member.Type), all[i]) : all[i];
        }

        return all;
    }

    public ParameterInfo? ParameterOf(Member member) =>
        Array.FindIndex(Arguments, one => ReferenceEquals(one, member)) is >= 0 and var position ? Parameters[position] : null;

    private static bool IsFSharpRecord(Type type)
    {
        const int Record = 2;
        return RuntimeFeature.IsDynamicCodeSupported
            && type.CustomAttributes.Any(static one =>
                one is { AttributeType.Name: "CompilationMappingAttribute", ConstructorArguments: [{ Value: Record }, ..] }
            );
    }

    /// <summary>Whether JSON can fill each field. A body may choose any comparer; those of a record's initializers show in a sample.</summary>
    private bool AddsNothing() =>
        _shape.ExtensionData is null
        && !_shape.HasFieldsBeside(_shape.Sent)
        && Array.TrueForAll(_shape.Sent, one =>
            one is { IsOneWay: false, Field: not null }
            && (one.IsAutomatic || one.Role == MemberRole.Backed)
            && (ParameterOf(one) is not null || !Items.MayBeObserved(_shape.Of(one.StoredType)))
            && (IsPositional || !Comparers.MayHave(_shape.Of(one.StoredType)))
        );

    private Member? FindChosen(ParameterInfo parameter) =>
        Array.Find(_shape.Members, one =>
            one.Property?.AssociatedParameter is { IsMemberInitializer: false } bound && bound.Position == parameter.Position
        );

    private Member? Bind(ParameterInfo parameter) =>
        Array.Find(_shape.Members, one =>
            one is { Role: MemberRole.Settable or MemberRole.Backed, IsOneWay: false }
            && one.Type.IsAssignableTo(parameter.ParameterType)
            && Declarations.IsNamedAfter(one.SourceName, parameter.Name ?? "")
        );

    /// <summary>C# gives such a record a <c>Deconstruct</c>, which Native AOT does not keep.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Declarations.Unchecked)]
    private bool FindPositional()
    {
        var type = _shape.Type;
        if (!RuntimeFeature.IsDynamicCodeSupported)
        {
            return Array.Exists(type.GetInterfaces(), static one => Declarations.Is(one, typeof(IEquatable<>)))
                && Array.TrueForAll(Arguments, static one => one?.Setter is not null);
        }

        return Array.Exists(type.GetMethods(Declarations.Declared), method =>
            method.Name == "Deconstruct"
            && Declarations.IsGenerated(method)
            && method.GetParameters().Select(static one => one.Name).SequenceEqual(Parameters.Select(static one => one.Name))
        );
    }
}
