using System.IO.Compression;
using Wetware.Cli.Export;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// The results of a run, in a hidden file beside its output. A retry writes the whole output from them, so it needs neither the node of
/// that run nor an unchanged output. The file is gzip: a signature, the inputs, each result after its length, and a length of 0.
/// </summary>
internal sealed class RetryFile : IDisposable
{
    private const string Signature = "wetware crawl results 1";

    /// <summary>Bytes of a result, more than a message has. A longer one shows that the file is damaged.</summary>
    private const int ResultBytesMax = 64 << 20;
    private readonly OutputFile _file;
    private readonly BinaryWriter _writer;

    public RetryFile(string output, CrawlInputs inputs)
    {
        _file = new OutputFile(PathOf(output), model: output);
        _writer = new BinaryWriter(new GZipStream(_file.Stream, CompressionLevel.Fastest, leaveOpen: true));
        _writer.Write(Signature);
        _writer.Write(inputs.ToString());
    }

    public static string PathOf(string output) => OutputFile.Hidden(output, "retry");

    /// <exception cref="WetwareOptionsException">The run had other inputs.</exception>
    /// <exception cref="CommandException">The file is damaged.</exception>
    public static void Read(string output, CrawlInputs inputs, Action<PageItem> take)
    {
        using var reader = new BinaryReader(new GZipStream(File.OpenRead(PathOf(output)), CompressionMode.Decompress));
        try
        {
            var earlier = reader.ReadString() == Signature ? reader.ReadString() : throw new InvalidDataException();
            if (inputs.ChangesFrom(earlier, isRetry: true) is { } changes)
            {
                throw new WetwareOptionsException($"{output} is from a crawl with other options ({changes}); add --retry to its command");
            }

            while (reader.ReadInt32() is not 0 and var length)
            {
                take(
                    length is > 0 and <= ResultBytesMax && PageItemCodec.TryDecode(reader.ReadBytes(length), out var item)
                        ? item
                        : throw new InvalidDataException()
                );
            }

            // The checksum is at the end.
            reader.BaseStream.CopyTo(Stream.Null);
        }
        catch (Exception failure) when (failure is InvalidDataException or EndOfStreamException or FormatException)
        {
            throw new CommandException($"{PathOf(output)} is damaged; crawl without --retry");
        }
    }

    public void Add(PageItem item)
    {
        var bytes = PageItemCodec.Encode(item);
        _writer.Write(bytes.Length);
        _writer.Write(bytes);
    }

    public void Commit()
    {
        _writer.Write(0);
        _writer.Dispose();
        _file.Commit();
    }

    public void Dispose()
    {
        using (_file)
        {
            _writer.Dispose();
        }
    }
}
