using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Files;

namespace Wetware.Cli.Crawling;

/// <summary>The file in a data folder with the number and the inputs of a crawl whose output is not written yet.</summary>
internal sealed class ResumeMarker(string folder)
{
    /// <summary>
    /// Stored in place of the inputs until the new crawl has its number. The stored number is then that of the previous crawl.
    /// </summary>
    private const string Starting = "starting";
    private const int BytesMax = 16 << 10;
    private readonly string _path = Path.Combine(folder, "unfinished-crawl");

    /// <summary>The crawl that an earlier run has left unfinished; null if there is none.</summary>
    /// <exception cref="WetwareOptionsException">The unfinished crawl was started with different inputs.</exception>
    public ulong? FindUnfinished(CrawlInputs inputs) =>
        Read() is not { Inputs: not Starting } known ? null
        : inputs.ChangesFrom(known.Inputs, isRetry: false) is not { } changes ? known.Id
        : throw new WetwareOptionsException(
            $"{folder} has an unfinished crawl with other options ({changes}); repeat its command, or use another folder"
        );

    /// <summary>
    /// Cancels a crawl that an interrupted run has started but not recorded in this file: nobody would read its results, and the site would
    /// be fetched twice. Then, unless a crawl is being resumed, records that a new crawl is about to start.
    /// </summary>
    public async Task PrepareAsync(CrawlClient crawls, CancellationToken cancellationToken)
    {
        var (all, known) = (await crawls.ListAsync(cancellationToken).ConfigureAwait(false), Read());
        if (all.Where(one => one.Id > known?.Id && !one.HasEnded).MinBy(static one => one.Id) is { } orphan)
        {
            await crawls.CancelAsync(orphan.Id, cancellationToken).ConfigureAwait(false);
        }

        if (known is not { Inputs: not Starting })
        {
            Write($"{all.Select(static one => one.Id).DefaultIfEmpty().Max()} {Starting}");
        }
    }

    public void Begin(ulong id, CrawlInputs inputs) => Write($"{id} {inputs}");

    public void Finish() => File.Delete(_path);

    private void Write(string text) => AtomicFile.Write(_path, file => file.Write(Encoding.ASCII.GetBytes(text)), isPrivate: true);

    private (ulong Id, string Inputs)? Read() =>
        !File.Exists(_path) ? null
        : TextFile.Read(_path, BytesMax).Split(' ') is [var number, var known] && ulong.TryParse(number, null, out var id) ? (id, known)
        : (0UL, "");
}
