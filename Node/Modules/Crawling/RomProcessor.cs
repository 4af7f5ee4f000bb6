using System.Text;
using System.Threading.RateLimiting;
using Wetware.Core.Multiformats;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Host.Platform.Net;
using Wetware.Host.Services.Processes;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Wetware.Wasm;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Runs the programs of a crawl once for each page. The first program reads the page, and each later one reads the item that its
/// predecessor wrote. The programs get no capabilities, and their time, memory and output are limited. A failure affects only its page.
/// Safe for concurrent use.
/// </summary>
internal sealed class RomProcessor(ProcessTable table, List<(Cid Cid, IModule Module)> stages, ItemSchema? schema, ProgramLimits limits)
    : IItemProcessor
{
    private const int ErrorBytesMax = 1 << 20;
    private const string LinkPrefix = "link: ";
    private static readonly UTF8Encoding s_strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    // Limits the number of concurrent programs. Pages wait here.
    private readonly RateLimiter _permits = Permits.Of(Math.Clamp(limits.CountMax ?? int.MaxValue, 1, 2 * Environment.ProcessorCount));
    private readonly ProcessGroup _group = new(ProcessTable.Root, new SessionBudget { Limits = limits with { CountMax = null } });

    /// <summary>Whether the body of a text response is converted to UTF-8 for the first program.</summary>
    public bool WantsUtf8 { get; init; }

    public async ValueTask<ItemExtract> ProcessAsync(UrlTask task, Visit visit, CancellationToken cancellationToken)
    {
        using var permit = await _permits.AcquireAsync(1, cancellationToken).ConfigureAwait(false);
        try
        {
            return await PipeAsync(task, WantsUtf8 ? PageEnvelope.InUtf8(visit) : visit, cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException refused)
        {
            // The node already runs its maximum number of programs.
            return Fault(refused.Message);
        }
    }

    private async Task<ItemExtract> PipeAsync(UrlTask task, Visit visit, CancellationToken cancellationToken)
    {
        var extract = ItemExtract.None;
        var links = new List<ScoredLink>();
        for (var i = 0; i < stages.Count && (i == 0 || extract.Item.Length > 0); i++)
        {
            var input = i == 0 ? visit : visit with { Body = Encoding.UTF8.GetBytes(extract.Item) };
            extract = await RunAsync(stages[i].Cid, stages[i].Module, task, input, cancellationToken).ConfigureAwait(false);
            links.AddRange(extract.Links ?? []);
            extract = stages.Count > 1 && extract.Error.Length > 0 ? Fault($"stage {i + 1}: {extract.Error}") : extract;
        }

        return (extract.Item.Length > 0 && schema?.Reject(extract.Item) is { } reason ? Fault(reason) : extract) with
        {
            Links = links,
        };
    }

    private async Task<ItemExtract> RunAsync(Cid cid, IModule module, UrlTask task, Visit visit, CancellationToken cancellationToken)
    {
        using var input = new MemoryStream(PageEnvelope.Encode(task, visit), writable: false);
        using var output = new ItemStream(Crawler.Limits.ItemBytesMax);
        using var error = new ItemStream(ErrorBytesMax);
        var spec = new ProcessSpec(
            cid,
            module,
            [cid.ToString(), task.Url.Text],
            new Dictionary<string, string>(StringComparer.Ordinal),
            new ProcessStreams(input, output, error),
            Session: null,
            static _ => default
        )
        {
            WallTimeMax = limits.WallTimeMax,
        };
        var process = table.Start(spec, _group);
        await using var kill = table.Jobs.Guard.Register(() => process.Kill(), cancellationToken).ConfigureAwait(false);
        if (await Task.WhenAny(process.Completion, output.Full).ConfigureAwait(false) == output.Full)
        {
            process.Kill();
        }

        var end = await process.Completion.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return output.Full.IsCompleted ? Fault($"the program wrote more than {Crawler.Limits.ItemBytesMax} bytes")
            : end.Ending == Ending.Exited ? Read(end.ExitCode, output, error, visit.FinalUrl)
            : Fault($"the program {(end.Ending == Ending.Killed ? "was killed" : "trapped: " + end.Reason)}");
    }

    private static ItemExtract Read(uint exitCode, ItemStream output, ItemStream error, CanonicalUrl page)
    {
        var lines = Encoding
            .UTF8.GetString(error.Written)
            .Split('\n')
            .ToLookup(static line => line.StartsWith(LinkPrefix, StringComparison.Ordinal));
        if (exitCode != 0)
        {
            var said = lines[false].FirstOrDefault("");
            return Fault($"the program exited with {exitCode}{(said.Length > 0 ? ": " + said : string.Empty)}");
        }

        if (error.Full.IsCompleted && lines.Contains(true))
        {
            return Fault($"the program wrote more than {ErrorBytesMax} bytes of links");
        }

        try
        {
            return new ItemExtract(s_strict.GetString(output.Written), string.Empty) { Links = [.. ReadLinks(lines[true], page)] };
        }
        catch (DecoderFallbackException)
        {
            return Fault("the program's output is not UTF-8");
        }
    }

    private static IEnumerable<ScoredLink> ReadLinks(IEnumerable<string> lines, CanonicalUrl page)
    {
        foreach (var line in lines)
        {
            var text = line[LinkPrefix.Length..];
            byte? score = text is [>= '0' and <= '7', ' ', ..] ? (byte)(text[0] - '0') : null;
            if (CanonicalUrl.TryResolve(page, score is null ? text : text[2..], out var url))
            {
                yield return new ScoredLink(url, score);
            }
        }
    }

    private static ItemExtract Fault(string what) => new(string.Empty, what);
}
