using System.Text;
using Wetware.Core.Files;

namespace Wetware.Cli.Programs;

/// <summary>
/// Writes whole lines to a console that several programs share, each with a label. Not safe for concurrent use.
/// </summary>
internal sealed class PrefixedLineWriter(TextWriter console, Func<string, string> label) : SequentialStream(FileAccess.Write)
{
    /// <summary>
    /// The longest line in bytes. A longer one is printed in parts, so that a program without line breaks does not fill the memory.
    /// </summary>
    private const int LineBytesMax = 64 << 10;

    private readonly MemoryStream _line = new();

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        foreach (var part in buffer)
        {
            if (part == '\n' || _line.Length >= LineBytesMax)
            {
                WriteLine();
            }

            if (part != '\n')
            {
                _line.WriteByte(part);
            }
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing && _line.Length > 0)
        {
            WriteLine();
        }

        base.Dispose(disposing);
    }

    private void WriteLine()
    {
        console.WriteLine(label(Encoding.UTF8.GetString(_line.GetBuffer(), 0, (int)_line.Length)));
        _line.SetLength(0);
    }
}
