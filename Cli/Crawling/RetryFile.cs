using System.IO.Compression;
using Wetware.Cli.Export;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// The results of one run of <c>ww crawl</c>, in a hidden file beside its output. A later run with <c>--retry</c> rewrites the whole output
/// from them and from its own results, so it needs neither the node of the first run nor an unchanged output. The file is gzip: a format
/// signature, the digests of the crawl's options, each result after its length, and a length of 0. For an archive or a mirror, the
/// responses follow in the same way.
/// </summary>
internal sealed class RetryFile : IDisposable
{
    private const string Signature = "wetware crawl results 1";
    private const string SignatureWithResponses = "wetware crawl results and responses 1";

    /// <summary>The largest result, in bytes. No real result is that large, so a larger length means that the file is damaged.</summary>
    private const int ResultBytesMax = 64 << 20;
    private readonly OutputFile _file;
    private readonly BinaryWriter _writer;
    private readonly bool _hasResponses;
    private bool _hasAllResults;

    public RetryFile(CrawlOutput.Plan plan, CrawlInputs inputs)
    {
        _file = new OutputFile(PathOf(plan.Stem!), model: plan.Stem);
        _hasResponses = plan.NeedsResponses;
        _writer = new BinaryWriter(new GZipStream(_file.Stream, CompressionLevel.Fastest, leaveOpen: true));
        _writer.Write(_hasResponses ? SignatureWithResponses : Signature);
        _writer.Write(inputs.ToString());
    }

    public static string PathOf(string output) => OutputFile.Hidden(output, "retry");

    /// <exception cref="WetwareOptionsException">The run that wrote the file had other options or start URLs.</exception>
    /// <exception cref="CommandException">The file is damaged.</exception>
    public static void Read(CrawlOutput.Plan plan, CrawlInputs inputs, Action<PageItem> take)
    {
        var output = plan.File ?? plan.Mirror;
        using var reader = Open(plan);
        try
        {
            var signature = reader.ReadString();
            var earlier = signature is Signature or SignatureWithResponses ? reader.ReadString() : throw new InvalidDataException();
            var lacksResponses = plan.NeedsResponses && signature == Signature;
            if ((lacksResponses ? "--format, --mirror" : inputs.ChangesFrom(earlier, isRetry: true)) is { } changes)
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

            // Read to the end of the stream, so that the gzip checksum is verified.
            reader.BaseStream.CopyTo(Stream.Null);
        }
        catch (Exception failure) when (failure is InvalidDataException or EndOfStreamException or FormatException)
        {
            throw new CommandException($"{PathOf(plan.Stem!)} is damaged; crawl without --retry");
        }
    }

    /// <summary>The responses of a file that <see cref="Read"/> has checked.</summary>
    public static IEnumerable<ArchivedResponse> ReadResponses(CrawlOutput.Plan plan)
    {
        using var reader = Open(plan);
        _ = reader.ReadString();
        _ = reader.ReadString();
        while (reader.ReadInt32() is not 0 and var skipped)
        {
            _ = reader.ReadBytes(skipped);
        }

        while (reader.ReadInt32() is not 0 and var length)
        {
            yield return new(
                Url: reader.ReadString(),
                FetchedAt: reader.ReadUInt64(),
                Status: reader.ReadInt32(),
                MediaType: reader.ReadString(),
                Digest: reader.ReadString(),
                Records: reader.ReadBytes(length),
                ResponseLength: reader.ReadInt32()
            );
        }
    }

    public void Add(PageItem item)
    {
        var bytes = PageItemCodec.Encode(item);
        _writer.Write(bytes.Length);
        _writer.Write(bytes);
    }

    public void Add(ArchivedResponse response)
    {
        EndResults();
        _writer.Write(response.Records.Length);
        _writer.Write(response.Url);
        _writer.Write(response.FetchedAt);
        _writer.Write(response.Status);
        _writer.Write(response.MediaType);
        _writer.Write(response.Digest);
        _writer.Write(response.Records.Span);
        _writer.Write(response.ResponseLength);
    }

    public void Commit()
    {
        EndResults();
        if (_hasResponses)
        {
            _writer.Write(0);
        }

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

    private static BinaryReader Open(CrawlOutput.Plan plan) =>
        new(new GZipStream(File.OpenRead(PathOf(plan.Stem!)), CompressionMode.Decompress));

    private void EndResults()
    {
        if (!_hasAllResults)
        {
            _writer.Write(0);
            _hasAllResults = true;
        }
    }
}
