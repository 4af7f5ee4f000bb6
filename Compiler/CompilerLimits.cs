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

    /// <summary>Types inside one type, after aliases are replaced. Each alias can double the number.</summary>
    public const int TypePartsMax = 512;

    /// <summary>Bytes of all lists and structs in values. Each constant can double the size of another.</summary>
    public const long ValueBytesMax = 256 << 20;

    /// <summary>Errors that are reported. Later ones are mostly their consequences.</summary>
    public const int ErrorsMax = 100;
}
