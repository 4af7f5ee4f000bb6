namespace Wetware.Compiler;

/// <summary>The limits of the schema compiler. A schema that exceeds one gets an error.</summary>
internal static class CompilerLimits
{
    /// <summary>
    /// The maximum size of a schema or an embedded file in bytes, so that a path to a device or a huge file cannot exhaust memory.
    /// </summary>
    public const int FileBytesMax = 32 << 20;

    /// <summary>
    /// The maximum size in bytes of a CodeGeneratorRequest on standard input, or of messages that are converted between formats. The whole
    /// input is held in memory.
    /// </summary>
    public const int InputBytesMax = 1 << 30;

    /// <summary>The maximum nesting depth of blocks and expressions. The compiler recurses into them, so this protects its stack.</summary>
    public const int NestingMax = 128;

    /// <summary>
    /// The maximum total number of parts in all uses of types, after aliases are expanded. The parts of a type are the element types, the
    /// type arguments and the generic scopes inside it. Each alias can double the number.
    /// </summary>
    public const int TypePartsMax = 4 << 20;

    /// <summary>
    /// The maximum nesting depth of a type after aliases are expanded. The compiler recurses into types, so this protects its stack.
    /// </summary>
    public const int TypeDepthMax = 1024;

    /// <summary>
    /// The maximum length in characters of the type arguments of one C# type. Generated code repeats them, and each level can double them.
    /// </summary>
    public const int TypeCharactersMax = 64 << 10;

    /// <summary>The maximum number of direct and indirect base interfaces. The generated C# repeats all their methods.</summary>
    public const int SuperclassesMax = 256;

    /// <summary>
    /// The maximum total size in bytes of all list and struct values. Each constant can be twice as large as one that it refers to.
    /// </summary>
    public const long ValueBytesMax = 256 << 20;

    /// <summary>The maximum number of errors that are reported. Later errors are mostly consequences of earlier ones.</summary>
    public const int ErrorsMax = 100;
}
