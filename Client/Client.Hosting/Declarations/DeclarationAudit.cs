using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Client.Hosting;

/// <summary>
/// Reports the recurring publishes, subscribers and filled queues that were declared once, and that no running build declares. It deletes
/// nothing.
/// </summary>
/// <remarks>
/// Build A declares the job "billing", and build B renames it. A copy of B finds the record of "billing", and marks it as questioned. While
/// a copy of A runs, it removes the mark within a round, so a rollout causes no condition. If the mark stays for a minute, no copy of A is
/// left. The question also marks the record as claimed, because release 0.7.0 answers only that. Time is counted in rounds that have
/// succeeded, because nobody can answer during an outage. If all copies declare the same, nothing is written.
/// </remarks>
internal sealed partial class DeclarationAudit(IServiceProvider services) : BackgroundService
{
    /// <summary>The rounds for which a question must stay unanswered.</summary>
    private const int UnansweredRounds = 6;

    /// <summary>
    /// The rounds after an answer until the next question. A change of the record restarts the claim of a build that was rolled back, so
    /// this must be longer than such a claim takes.
    /// </summary>
    private const int QuietRounds = 9;

    private static readonly TimeSpan s_round = TimeSpan.FromSeconds(10);

    /// <summary>The keys of what this host declares, and whether the audit must create that record.</summary>
    private readonly ConcurrentDictionary<string, bool> _own = new(StringComparer.Ordinal);

    private Dictionary<string, Suspect> _suspects = [];
    private volatile HealthCondition[] _conditions = [];

    public static IServiceCollection AddTo(IServiceCollection services)
    {
        ApplicationConditions.AddTo(services);
        services.TryAddSingleton(static provider => new DeclarationAudit(provider));
        return services.AddHostedService(static provider => provider.GetRequiredService<DeclarationAudit>());
    }

    /// <param name="key">The key of the record.</param>
    /// <param name="needsRecord">Whether it is a queue without declared options, for which nothing else writes a record.</param>
    public void Declare(string key, bool needsRecord) => _own[key] = needsRecord || _own.GetValueOrDefault(key);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (services.GetService<WetwareSession>() is not { } session)
        {
            return;
        }

        var logger = services.GetRequiredService<ILoggerFactory>().CreateLogger("Wetware.Queues");
        services.GetRequiredService<ApplicationConditions>().AddMany(() => _conditions);
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await RunRoundAsync(session, logger, stoppingToken).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (failure.Reason != FailureReason.Denied)
            {
                // The node or client reports an outage itself. The next round tries again.
            }
            catch (Exception failure)
            {
                if (failure is not (OperationCanceledException or ObjectDisposedException))
                {
                    Unchecked(logger, failure.Message);
                }

                return;
            }

            await Task.Delay(s_round, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<Dictionary<string, (DeclarationRecord Record, ulong Revision)>> ReadAsync(
        KeyClient keys,
        CancellationToken stop
    )
    {
        var records = new Dictionary<string, (DeclarationRecord, ulong)>(StringComparer.Ordinal);
        var entries = keys.ListAsync(QueueOwners.KeyOf(""), stop).Concat(keys.ListAsync(RecurringDeclaration.Prefix, stop));
        await foreach (var entry in entries.ConfigureAwait(false))
        {
            try
            {
                records[entry.Key] = (DeclarationRecord.Read(entry), entry.Revision);
            }
            catch (WetwareException)
            {
                // The application keeps something else under this key.
            }
        }

        return records;
    }

    /// <returns>The new revision; 0 if another copy has written first, or this one may not write the key.</returns>
    private static async Task<ulong> TryWriteAsync(
        KeyClient keys,
        string key,
        DeclarationRecord record,
        ulong revision,
        CancellationToken stop
    )
    {
        try
        {
            return await keys.PutAsync(key, record.Encode(), new() { ExpectedRevision = revision }, stop).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Conflict or FailureReason.Denied)
        {
            return 0;
        }
    }

    private async Task RunRoundAsync(WetwareSession session, ILogger logger, CancellationToken stop)
    {
        var records = await ReadAsync(session.Keys, stop).ConfigureAwait(false);
        foreach (var (key, needsRecord) in _own)
        {
            if (records.Remove(key, out var own) ? own.Record.IsQuestioned : needsRecord)
            {
                var answer = (own.Record ?? DeclarationRecord.Read(null)) with { IsQuestioned = false };
                await TryWriteAsync(session.Keys, key, answer, own.Revision, stop).ConfigureAwait(false);
            }
        }

        var suspects = new Dictionary<string, Suspect>(StringComparer.Ordinal);
        List<HealthCondition> conditions = [];
        foreach (var (key, condition, acked) in await Leftover.FindAsync(session, records.Keys, stop).ConfigureAwait(false))
        {
            var (record, revision) = records[key];
            var before = _suspects.GetValueOrDefault(key);
            var rounds = before?.Revision == revision && before.Acked == acked ? before.Rounds + 1 : 0;
            if (!record.IsQuestioned && (before is null || rounds >= QuietRounds))
            {
                var question = record with { IsQuestioned = true, IsClaimed = true };
                revision = await TryWriteAsync(session.Keys, key, question, revision, stop).ConfigureAwait(false);
                rounds = 0;
            }
            else if (record.IsQuestioned && rounds >= UnansweredRounds)
            {
                conditions.Add(condition);
                if (rounds == UnansweredRounds)
                {
                    Undeclared(logger, condition.Message, condition.Remedy);
                }
            }

            suspects[key] = new(revision, acked, rounds);
        }

        // Another application's queue is filled and empty in turn. Remember it, or each filling would cause a question.
        foreach (var (key, before) in _suspects.Where(one => records.ContainsKey(one.Key)))
        {
            suspects.TryAdd(key, before with { Rounds = 0 });
        }

        _suspects = suspects;
        _conditions = [.. conditions];
    }

    [LoggerMessage(3135, LogLevel.Warning, "{Problem}; {Remedy}")]
    private static partial void Undeclared(ILogger logger, string problem, string remedy);

    [LoggerMessage(3136, LogLevel.Information, "this host does not check for queues and jobs that are no longer declared: {Reason}")]
    private static partial void Unchecked(ILogger logger, string reason);

    /// <summary>For how many rounds a record and the acks of its queue have not changed.</summary>
    private sealed record Suspect(ulong Revision, long Acked, int Rounds);
}
