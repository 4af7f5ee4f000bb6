using System.IO.Compression;
using Wetware.Core;

namespace Wetware.Cli.Export;

/// <summary>One file of results, in the format that its name says. It replaces what the file held.</summary>
internal sealed class FileSink(string path) : IDisposable
{
    private readonly FileStream _file = new(path, FileMode.Create, FileAccess.Write, FileShare.Read, 64 << 10);

    public ResultFormat Format { get; } = FormatOf(path);

    /// <exception cref="WetwareOptionsException">The name has no known extension.</exception>
    public static ResultFormat FormatOf(string path) =>
        Path.GetFileName(path).ToLowerInvariant().Split('.') switch
        {
            [_, .., "jsonl" or "ndjson"] => ResultFormat.Jsonl,
            [_, .., "csv"] => ResultFormat.Csv,
            [_, .., "warc"] or [_, .., "warc", "gz"] => ResultFormat.Warc,
            _ => throw new WetwareOptionsException($"--out must end with .jsonl, .csv, .warc or .warc.gz, not '{path}'"),
        };

    /// <summary>Fails as opening the file would, but leaves it as it is.</summary>
    public static void RequireWritable(string? path)
    {
        if (path is not null)
        {
            var options = Path.Exists(path) ? FileOptions.None : FileOptions.DeleteOnClose;
            new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite, 0, options).Dispose();
        }
    }

    /// <summary>Takes lines, or WARC records as gzip members.</summary>
    public void Write(ReadOnlyMemory<byte> bytes)
    {
        if (Format == ResultFormat.Warc && !path.EndsWith(".gz", StringComparison.OrdinalIgnoreCase))
        {
            using var records = new GZipStream(new MemoryStream(bytes.ToArray()), CompressionMode.Decompress);
            records.CopyTo(_file);
        }
        else
        {
            _file.Write(bytes.Span);
        }
    }

    public void Flush() => _file.Flush();

    public void Dispose() => _file.Dispose();
}
