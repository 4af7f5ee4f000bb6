namespace Wetware.Compiler.Emit;

/// <summary>
/// The kind of C# type that contains a reference. It determines which C# type parameters correspond to those of the schema.
/// </summary>
internal enum View
{
    /// <summary>A reader: a struct's parameters are reader types.</summary>
    Reader,

    /// <summary>A builder: a struct's parameters are builder types.</summary>
    Builder,

    /// <summary>A client or server: every parameter is a pair.</summary>
    Pair,
}
