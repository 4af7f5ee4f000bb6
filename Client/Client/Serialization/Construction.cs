using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization;

/// <summary>The constructor with which the objects of a type are read, and the members that are its arguments.</summary>
/// <remarks>
/// It is the one that System.Text.Json calls, or else one without parameters, or else the longest whose parameters have the names of stored
/// members. The last two can be private. It may change an argument, as <c>lines.Add(fee)</c> does. So it never gets the mutable objects of
/// a value that is written, and a reader either gives it copies (<see cref="GetsCopies"/>) or is checked (<see cref="IsInDoubt"/>).
/// </remarks>
internal sealed class Construction
{
    private readonly Shape _shape;
    private readonly Shape?[] _types;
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
        _types = Array.ConvertAll(Arguments, one => one is null ? null : shape.Of(one.Type));
        Defaults = Array.ConvertAll(Parameters, Declarations.DefaultOf);
        if (Constructor is null && !IsBlankStruct)
        {
            CreateEmpty = info.CreateObject
                ?? (constructor is null ? null : () => constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, [], null));
        }

        IsPositional = IsChosen && (IsFSharpRecord(shape.Type) || FindPositional());
        IsPlain = Constructor is not null && FindPlain();
        Computed = FindComputed();
        if (IsPlain)
        {
            return;
        }

        var types = _types.OfType<Shape>().ToList();
        if (shape.IsLevel10)
        {
            IsInDoubt = !IsPositional && !IsBlankStruct && types.Exists(static one => one.Kind != ShapeKind.Leaf);
        }
        else if (types.Exists(one => one.CanChange || (!IsPositional && Comparers.MayHave(one))))
        {
            _copies = types.TrueForAll(ArgumentCopy.CanCopy);
            GetsCopies = _copies && (IsBlankStruct || LeavesNoReference());
            IsInDoubt = !GetsCopies && !IsBlankStruct;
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

    /// <summary>Whether it only assigns its arguments, so that neither a reader nor a writer needs it.</summary>
    public bool IsPlain { get; }

    /// <summary>The fields that a message lacks. Null unless an object can take them from another that has got the same arguments.</summary>
    public FieldInfo[]? Computed { get; }

    /// <summary>Whether it takes mutable objects, and copies of them serve as well.</summary>
    public bool GetsCopies { get; }

    /// <summary>Whether it must get the mutable objects that were read, so that only a copy of a message shows if it changes them.</summary>
    public bool IsInDoubt { get; }

    /// <summary>Whether <see cref="Remake"/> leaves its object as it is.</summary>
    public bool CanRemake => Constructor is not null && !IsBlankStruct && (!IsInDoubt || (IsPositional && _copies));

    /// <summary>Whether each argument is a field of its parameter's type, as <see cref="Emitted.KeepsArguments"/> needs.</summary>
    public bool TakesFields =>
        RuntimeFeature.IsDynamicCodeSupported
        && Array.TrueForAll(Parameters, one => Arguments[one.Position]?.Field?.FieldType == one.ParameterType);

    private ConstructorInvoker Invoker => field ??= ConstructorInvoker.Create(Constructor!);

    public object Make(object?[] arguments) => Invoker.Invoke(arguments.AsSpan());

    /// <summary>Runs the constructor with the members of an object, or with copies of them, and returns the new one.</summary>
    public object Remake(object owner, bool keepsIdentity)
    {
        var arguments = new object?[Arguments.Length];
        for (var i = 0; i < arguments.Length; i++)
        {
            arguments[i] = Arguments[i] is { } member ? member.Get(owner) : Defaults[i];
        }

        return Make(Copy(arguments, keepsIdentity));
    }

    /// <summary>Replaces the mutable arguments with copies.</summary>
    public object?[] Copy(object?[] arguments, bool keepsIdentity)
    {
        var copy = new ArgumentCopy(keepsIdentity);
        for (var i = 0; _copies && i < arguments.Length; i++)
        {
            if (_types[i] is { } type)
            {
                arguments[i] = copy.Of(type, arguments[i]);
            }
        }

        return arguments;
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

    /// <summary><c>Rename(name)</c> has the size of an assignment, but needs a body, and cannot set a read-only field.</summary>
    private bool FindPlain() =>
        !_shape.Type.IsAssignableTo(typeof(IJsonOnDeserializing))
        && Array.TrueForAll(Arguments, one =>
            one?.Field is { } field && (field.IsInitOnly || (IsPositional && field.DeclaringType == _shape.Type))
        )
        && Array.TrueForAll(_shape.Members, static one => one.Role != MemberRole.Filled && (one.IsAutomatic || one.Setter is null))
        && HasOnlyAssignments(_shape.Type);

    /// <summary>
    /// Whether a type and each of its bases has one constructor, with the size of its assignments and no room for a check or an
    /// initializer. Native AOT does not tell that size.
    /// </summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "A constructor without a known size is run.")]
    private bool HasOnlyAssignments(Type type)
    {
        // An instruction with "this" and a member takes 6 bytes, and an argument 1 or 2. The end takes 1, or 2 in a debug build.
        const int MemberBytes = 6;
        if (!Declarations.IsOfApplication(type))
        {
            return type == typeof(object) || type == typeof(ValueType);
        }

        if (!RuntimeFeature.IsDynamicCodeSupported || Declarations.OwnConstructorsOf(type) is not [var only])
        {
            return false;
        }

        var count = only.GetParameters().Length;
        var members = Math.Min(count, Arguments.Count(one => one!.Field!.DeclaringType == type)) + (type.IsValueType ? 0 : 1);
        var bytes = (members * MemberBytes) + count + Math.Max(0, count - 3) + 1;
        return only.GetMethodBody()?.GetILAsByteArray()?.Length - bytes is 0 or 1 && HasOnlyAssignments(type.BaseType!);
    }

    /// <summary>A single value refers to nothing, and the initializer of a record cannot refer to its object.</summary>
    private FieldInfo[]? FindComputed()
    {
        FieldInfo[] fields = [.. _shape.Fields.Except(_shape.Sent.Select(static one => one.Field!))];
        var isSeparate = IsPositional && !Array.Exists(_types, static one => one is { CanChange: true });
        var canTake = Array.TrueForAll(fields, field =>
            !Array.Exists(_shape.Members, one => one.Field == field && one.Property is not null)
            && (
                (isSeparate && field.DeclaringType == _shape.Type)
                || _shape.Of(field.FieldType) is { Kind: ShapeKind.Leaf, HasConverter: false, CanChange: false }
            )
        );
        return canTake ? fields : null;
    }

    /// <summary>Whether no field keeps a part of a copy. A body may choose any comparer; those of a record's initializers show in a sample.</summary>
    private bool LeavesNoReference() =>
        _shape.ExtensionData is null
        && Computed is not null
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
