namespace Wetware.Client.Serialization;

/// <summary>What the JSON of a type consists of.</summary>
internal enum ShapeKind
{
    /// <summary>One value that a converter writes, such as a number, a date, or a type with the application's own converter.</summary>
    Leaf,

    /// <summary>The members of one of the application's types, or of a tuple.</summary>
    Object,

    Collection,

    Dictionary,

    /// <summary>The type <see cref="object"/>, which is read as a <c>JsonElement</c>.</summary>
    Any,

    /// <summary>A union, a type of .NET that has no converter, such as <see cref="Random"/>, or a type without metadata.</summary>
    Opaque,
}
