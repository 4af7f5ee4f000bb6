namespace Wetware.Compiler;

/// <summary>The limits of the schema compiler. A schema that exceeds one gets an error.</summary>
internal static class CompilerLimits
{
    /// <summary>Bytes of a schema or an embedded file. A device or a wrong path must not fill the memory.</summary>
    public const int FileBytesMax = 32 << 20;

    /// <summary>Bytes of the input of a conversion, which is held in memory.</summary>
    public const int InputBytesMax = 1 << 30;

    /// <summary>Levels of blocks and expressions. The compiler uses the stack for them.</summary>
    public const int NestingMax = 128;

    /// <summary>Parts inside the types of all uses, after aliases are replaced. Each alias can double their number.</summary>
    public const int TypePartsMax = 4 << 20;

    /// <summary>Levels of a type, after aliases are replaced. The compiler uses the stack for them.</summary>
    public const int TypeDepthMax = 1024;

    /// <summary>Characters of the arguments of one C# type. Generated code repeats them, and each level can double them.</summary>
    public const int TypeCharactersMax = 64 << 10;

    /// <summary>Interfaces that one extends, also through others. Its C# repeats all their methods, so more are refused.</summary>
    public const int SuperclassesMax = 256;

    /// <summary>Bytes of all lists and structs in values. Each constant can double the size of another.</summary>
    public const long ValueBytesMax = 256 << 20;

    /// <summary>Errors that are reported. Later ones are mostly their consequences.</summary>
    public const int ErrorsMax = 100;
}
