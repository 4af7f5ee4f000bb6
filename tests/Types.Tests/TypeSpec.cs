using FsCheck;
using FsCheck.Fluent;

namespace Wetware.Types.Tests;

internal enum TypeKind
{
    SealedClass,
    Class,
    Record,
    Struct,
    RecordStruct,
}

/// <summary>How the constructor relates to the members.</summary>
internal enum Creation
{
    /// <summary>It has no parameters.</summary>
    Empty,

    /// <summary>Its parameters have the names of the members.</summary>
    Matching,

    /// <summary>It is private, behind a factory.</summary>
    Private,

    /// <summary>Its parameters have other names, and one belongs to no member. The remedy for a class is one without parameters.</summary>
    OtherNames,

    /// <summary>A private one without parameters is beside it.</summary>
    Two,
}

/// <summary>The type as which a value is declared.</summary>
internal enum Ancestry
{
    None,

    /// <summary>The class has a base with its first member, but is declared as itself.</summary>
    Inherits,
    AbstractBase,
    ConcreteBase,
    Interface,

    /// <summary>Its base lists it with an attribute.</summary>
    Listed,

    /// <summary>Its base lists only another subclass.</summary>
    SiblingListed,

    /// <summary>Another subclass has the same name.</summary>
    Namesake,
}

internal enum Hashing
{
    None,
    Computed,
    Cached,
    CachedWithFlag,
    InConstructor,
}

internal enum Container
{
    None,
    List,
    Array,
    DictionaryValue,
    Set,
    DictionaryKey,
    Record,
    Twice,
    Memory,
    Union,

    /// <summary>A union with another class, which a classifier tells apart by their members.</summary>
    ClassifiedUnion,
}

/// <summary>A generated member.</summary>
/// <param name="Id">Is in all its names.</param>
/// <param name="Form">How it is declared.</param>
/// <param name="Value">Its type, unless it has a <paramref name="Nested"/> one.</param>
/// <param name="Nested">The generated type of its value.</param>
internal sealed record MemberSpec(int Id, MemberForm Form, ValueForm Value, TypeSpec? Nested = null)
{
    /// <summary>Pairs of texts that a later build has replaced in its source.</summary>
    public (string Old, string New)[] Edits { get; init; } = [];

    public string EnumMembers { get; init; } = "A, B";

    /// <summary>Whether its value is a case of a union.</summary>
    public bool IsInUnion { get; init; }

    public override string ToString() => $"{Form.Name} {(IsInUnion ? "union of " : "")}{Nested?.ToString() ?? Value.Type}";
}

/// <summary>A type that the grammar has made. Each combination compiles, because <see cref="SourceWriter"/> drops what C# forbids.</summary>
internal sealed record TypeSpec(
    int Id,
    TypeKind Kind,
    Creation Creation,
    Ancestry Ancestry,
    Hashing Hashing,
    Container Container,
    MemberSpec[] Members
)
{
    /// <summary>Forms that each release has delivered. They are drawn more often, so that many types can be compared with the releases.</summary>
    private static readonly string[] s_usual =
    [
        "auto",
        "public field",
        "renamed",
        "init",
        "get-only",
        "accessors",
        "computed",
        "filled list",
    ];

    /// <summary>Whether the type of its first member is a type argument.</summary>
    public bool IsGeneric { get; init; }

    /// <summary>Whether <c>OnDeserialized</c> builds a private index.</summary>
    public bool HasCallback { get; init; }

    public string Case => $"Case{Id}";

    /// <summary>Whether no entrance may refuse it.</summary>
    public bool IsWhole =>
        Container != Container.DictionaryKey
        && !((IsGeneric || Container == Container.ClassifiedUnion) && Ancestry > Ancestry.Inherits)
        && Hashing != Hashing.InConstructor
        && !SkipsInitializers
        && !(Container == Container.Twice && CopiesShareLazy)
        && Array.TrueForAll(Members, static one =>
            one.Form.IsWhole && !(one.Form.Name == "throwing" && HasArrayInDefault(one)) && (one.Nested?.IsWhole ?? IsSupported(one))
        );

    /// <summary>Whether an ignored field, such as a lock, may lack its initial value in a copy, so that a probe fails.</summary>
    public bool MayLackInitialValues => SkipsInitializers || Array.Exists(Members, static one => one.Nested?.MayLackInitialValues == true);

    /// <summary>System.Text.Json makes a struct without an empty constructor as its default.</summary>
    private bool SkipsInitializers => Kind is TypeKind.Struct or TypeKind.RecordStruct && Creation != Creation.Empty;

    /// <summary>Each copy of a struct that is read makes its own <c>Lazy</c>, so a list in it cannot stay shared.</summary>
    private bool CopiesShareLazy =>
        Kind is TypeKind.Struct or TypeKind.RecordStruct
        && Array.Exists(Members, static one => one.Nested?.CopiesShareLazy ?? (one.Form.Name == "list in a Lazy"));

    /// <summary>Draws a type. Its id and those of its parts are from <paramref name="id"/> to 99 above that.</summary>
    public static Gen<TypeSpec> Generate(int id, bool isNested = false) =>
        from kind in Gen.Elements(Enum.GetValues<TypeKind>())
        from creation in Often(Creation.Empty, Enum.GetValues<Creation>(), 1)
        from ancestry in Often(Ancestry.None, Enum.GetValues<Ancestry>(), 1)
        from hashing in Often(Hashing.None, Enum.GetValues<Hashing>(), 1)
        from container in Often(Container.None, isNested ? [Container.None] : Enum.GetValues<Container>(), 1)
        from isGeneric in Often(false, [true], 7)
        from hasCallback in Often(false, [true], 9)
        from count in Gen.Choose(1, isNested ? 2 : 3)
        from members in Gen.CollectToArray(Enumerable.Range(1, count).Select(i => GenerateMember(id + (i * (isNested ? 1 : 10)), isNested)))
        select new TypeSpec(id, kind, creation, ancestry, hashing, container, members) { IsGeneric = isGeneric, HasCallback = hasCallback };

    /// <summary>The types that have one feature less.</summary>
    public IEnumerable<TypeSpec> Shrink()
    {
        TypeSpec[] simpler =
        [
            .. Members.Where(_ => Members.Length > 1).Select(gone => this with { Members = [.. Members.Where(one => one != gone)] }),
            .. Members.Select(static one => one.Nested).OfType<TypeSpec>().Select(inner => inner with { Id = Id }),
            .. from wrapped in Members
            where wrapped.IsInUnion
            select this with
            {
                Members = [.. Members.Select(one => one == wrapped ? one with { IsInUnion = false } : one)],
            },
            this with
            {
                Container = Container.None,
            },
            this with
            {
                Ancestry = Ancestry.None,
            },
            this with
            {
                Hashing = Hashing.None,
            },
            this with
            {
                IsGeneric = false,
            },
            this with
            {
                HasCallback = false,
            },
            this with
            {
                Creation = Creation.Empty,
            },
            this with
            {
                Kind = TypeKind.SealedClass,
            },
        ];
        return simpler.Where(one => one != this);
    }

    public override string ToString() =>
        $"{Kind} {Creation} {Ancestry} {Hashing} {Container}{(IsGeneric ? " generic" : "")}{(HasCallback ? " callback" : "")} [{string.Join<MemberSpec>(", ", Members)}]";

    /// <summary>
    /// JSON cannot make a read-only set that is an item or a case. It has no name for the comparer of a case, and takes a NaN for a string.
    /// </summary>
    private static bool IsSupported(MemberSpec member) =>
        member.Value.IsSupported
        && !((member.Form.IsCollection || member.IsInUnion) && member.Value.Type.StartsWith("IReadOnlySet", StringComparison.Ordinal))
        && !(member.IsInUnion && (member.Value.Type == "double" || member.Value.Make.Contains("Comparer", StringComparison.Ordinal)));

    /// <summary>Whether the default of a member's type has an unassigned array, which JSON cannot write.</summary>
    private static bool HasArrayInDefault(MemberSpec member) =>
        member.Nested is { } nested
            ? nested.Kind is TypeKind.Struct or TypeKind.RecordStruct && Array.Exists(nested.Members, HasArrayInDefault)
            : member.Value.Type.StartsWith("ImmutableArray", StringComparison.Ordinal);

    private static Gen<T> Often<T>(T usual, T[] all, int weight) => Gen.Frequency((weight, Gen.Constant(usual)), (1, Gen.Elements(all)));

    private static Gen<MemberSpec> GenerateMember(int id, bool isNested) =>
        from form in Gen.OneOf(
            Gen.Elements(MemberForm.All),
            Gen.Elements(MemberForm.All.Where(static one => one.Only is null)),
            Gen.Elements(MemberForm.All.Where(static one => s_usual.Contains(one.Name)))
        )
        from value in Gen.Elements(ValueForm.All)
        from nests in Often(false, [!isNested && form.Only is null], 4)
        from nested in nests ? Generate(id + 1, isNested: true).Select(static one => (TypeSpec?)one) : Gen.Constant<TypeSpec?>(null)
        from isInUnion in Often(false, [form.Only is null], 4)
        select new MemberSpec(id, form, form.Only ?? value, nested) { IsInUnion = isInUnion };
}
