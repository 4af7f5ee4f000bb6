using System.Text;
using Wetware.Compiler;
using Wetware.Core.Files;

namespace Wetware.Cli.Schemas;

/// <summary>Gives the compiler schemas and messages in UTF-8 and with LF, however they were saved.</summary>
internal static class SchemaFiles
{
    public static SchemaCompiler Compiler(string[] importFolders, params string[] sourcePrefixes) =>
        new(importFolders, sourcePrefixes, static path =>
            File.Exists(path) ? Encoding.UTF8.GetBytes(TextFile.Read(path, CompilerLimits.FileBytesMax)) : null
        );

    /// <summary>
    /// Converts text input to UTF-8 with LF if it has a byte order mark, or only CR line ends. Other input is left
    /// unchanged, because its strings can contain any bytes, as the reference capnp tool prints them.
    /// </summary>
    /// <exception cref="IOException">The input is marked as Unicode, and cannot be decoded.</exception>
    public static byte[] Messages(byte[] input) =>
        input is [0xef, 0xbb, 0xbf, ..] or [0xff, 0xfe, ..] or [0xfe, 0xff, ..] or [0, 0, 0xfe, 0xff, ..]
        || (input.Contains((byte)'\r') && !input.Contains((byte)'\n'))
            ? Encoding.UTF8.GetBytes(TextFile.Read(new MemoryStream(input), "the input", input.Length))
            : input;
}
