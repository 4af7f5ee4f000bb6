namespace Wetware.Compiler.Emit;

/// <summary>
/// The kind of C# type that is being generated. It determines which C# type parameters stand for a type parameter of the schema.
/// </summary>
internal enum View
{
    /// <summary>A reader: a struct's type parameters are reader types.</summary>
    Reader,

    /// <summary>A builder: a struct's type parameters are builder types.</summary>
    Builder,

    /// <summary>A client or server: every type parameter becomes two, a reader type and a builder type.</summary>
    Pair,
}
