using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Buffers a list of start URLs in a temporary file, so that its digest is known before the crawl starts, even if the list comes from a
/// pipe.
/// </summary>
internal sealed class UrlSpool : IDisposable
{
    private FileStream? _file;
    private UInt128 _sum;

    /// <summary>A digest of the URLs that does not depend on their order.</summary>
    public string Digest => _sum.ToString("x", CultureInfo.InvariantCulture);

    public async Task FillAsync(IAsyncEnumerable<CrawlSeed> seeds)
    {
        await foreach (var seed in seeds.ConfigureAwait(false))
        {
            Add(Encoding.UTF8.GetBytes(seed.Url + "\n"));
        }
    }

    public IEnumerable<CrawlSeed> Read()
    {
        _file?.Position = 0;
        using var reader = new StreamReader(_file ?? Stream.Null, leaveOpen: true);
        while (reader.ReadLine() is { } url)
        {
            yield return new CrawlSeed(url);
        }
    }

    public void Dispose() => _file?.Dispose();

    private void Add(byte[] line)
    {
        if (_file is null)
        {
            // Delete the open file at once, so that it does not outlive a killed process.
            _file = new FileStream(Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.Delete, 64 << 10);
            File.Delete(_file.Name);
        }

        _file.Write(line);
        _sum += BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(line));
    }
}
