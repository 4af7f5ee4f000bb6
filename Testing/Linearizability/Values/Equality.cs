namespace Wetware.Linearizability.Values;

/// <summary>What makes two values of a type equal.</summary>
internal enum Equality
{
    /// <summary>They are the same object: a class without an equality of its own.</summary>
    Identity,

    /// <summary>The type's own <c>Equals</c>.</summary>
    Own,

    /// <summary>The <c>DeepEquals</c> of a JSON or XML tree, or its markup.</summary>
    Document,

    /// <summary>Equal fields: tuples, records and plain structs.</summary>
    Fields,

    /// <summary>The collections have equal items, and their other public members are equal too.</summary>
    Items,
}
