using System.Text;

namespace Wetware.Compiler.Syntax;

/// <summary>The content of a file.</summary>
/// <param name="path">The file's path, as error messages show it.</param>
/// <param name="name">Its name in the compiler's output: its path below the source prefix or import folder.</param>
/// <param name="bytes">Its content.</param>
internal sealed class SourceText(string path, string name, ReadOnlySpan<byte> bytes)
{
    private readonly Dictionary<int, CompileError> _warnings = [];

    public IEnumerable<CompileError> Warnings => _warnings.Values;

    public string Path => path;

    public string Name => name;

    /// <summary>Whether it is a standard schema that is embedded in the compiler, such as <c>/capnp/schema.capnp</c>.</summary>
    public bool IsStandard { get; init; }

    /// <summary>
    /// The content as Latin-1, with one character for each byte, because positions count bytes and literals can contain any byte.
    /// </summary>
    public string Text { get; } = Encoding.Latin1.GetString(bytes);

    /// <summary>Decodes a part of <see cref="Text"/> as UTF-8.</summary>
    public static string Decode(string part) => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(part));

    public int LineOf(int offset) => Text.AsSpan(0, offset).Count('\n') + 1;

    /// <summary>Records a warning for a mistake that the reference compiler (<c>capnp</c>) accepts.</summary>
    public void Warn(int offset, string message)
    {
        if (_warnings.Count < CompilerLimits.ErrorsMax && !_warnings.ContainsKey(offset))
        {
            _warnings[offset] = Error(offset, message).Errors[0] with { IsWarning = true };
        }
    }

    public CompileException Error(int offset, string message)
    {
        var column = Decode(Text[(Text.AsSpan(0, offset).LastIndexOf('\n') + 1)..offset]).Length + 1;
        return new CompileException(new CompileError(path, LineOf(offset), column, message.ReplaceLineEndings(" ")));
    }
}
