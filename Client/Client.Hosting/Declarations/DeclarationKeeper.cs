using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>
/// Stores the settings that this copy (a running instance of the application) declares for one queue or recurring publish in a
/// <see cref="DeclarationRecord"/>, which all copies share. Applies them while that record names them as the ones in force. Not safe for
/// concurrent use.
/// </summary>
/// <param name="key">The key of the record.</param>
/// <param name="subject">Names the queue or recurring publish in log messages.</param>
/// <param name="declared">The settings of this build.</param>
/// <param name="keys">The key-value store that has the record.</param>
/// <param name="logger">The log.</param>
internal sealed partial class DeclarationKeeper(
    string key,
    string subject,
    Dictionary<string, string> declared,
    KeyClient keys,
    ILogger logger
)
{
    /// <summary>
    /// A copy of an earlier build marks the record as claimed, to put its own settings in force again, as after a rollback. Copies of the
    /// later build have this long to reject the claim by removing the mark. They read the record several times in that period.
    /// </summary>
    private static readonly TimeSpan s_claimWinsAfter = TimeSpan.FromMinutes(1);

    /// <summary>The revision of the record with the open claim, and when this copy first saw it.</summary>
    private (ulong Revision, long SeenAt)? _claim;

    /// <summary>The names of the settings that this copy has applied. They may have overwritten those of a later build.</summary>
    private string[] _written = [];
    private bool _hasYielded;

    /// <summary>
    /// Set after this copy has created the queue or recurring publish, which then has this copy's settings, whatever the record says.
    /// </summary>
    public bool HasCreated { get; set; }

    /// <param name="identify">
    /// Gets the identity of the queue in the record, and returns that of the present queue. If they differ, all declared settings are
    /// applied again.
    /// </param>
    /// <param name="check">
    /// Throws if the settings with the given names cannot work, so that they do not replace those of the running build.
    /// </param>
    /// <param name="apply">Applies the settings with the given names to the queue or recurring publish.</param>
    /// <param name="stop">Cancels the calls.</param>
    /// <returns>Whether any settings were applied.</returns>
    /// <exception cref="WetwareException">
    /// Another copy has changed the record meanwhile (a conflict), or the cluster has refused.
    /// </exception>
    public async Task<bool> ReconcileAsync(
        Func<string, Task<string>> identify,
        Func<string[], Task> check,
        Func<string[], Task> apply,
        CancellationToken stop
    )
    {
        // Clear the claim until this round succeeds, so that a failure restarts its timer. While this copy could not reach the
        // cluster, the other copies may have been unable to answer the claim too.
        var claim = _claim;
        _claim = null;
        var entry = await keys.GetAsync(key, stop).ConfigureAwait(false);
        var revision = entry?.Revision ?? 0;
        var hasWon = claim?.Revision == revision && TimeProvider.System.GetElapsedTime(claim.Value.SeenAt) >= s_claimWinsAfter;
        var stored = DeclarationRecord.Read(entry);
        var identity = await identify(stored.Queue).ConfigureAwait(false);
        var record = stored.Declare(declared, identity, insists: hasWon || HasCreated);
        record = _written.Length > 0 ? record.WithPending(_written) : record;
        var holds = record.IsCurrent(declared);
        var changes = holds && record.Pending.Length > 0;
        if (changes)
        {
            await check(record.Pending).ConfigureAwait(false);
        }

        if (!ReferenceEquals(record, stored))
        {
            revision = await keys.PutAsync(key, record.Encode(), new() { ExpectedRevision = revision }, stop).ConfigureAwait(false);
        }

        HasCreated = false;
        _written = [];
        if (!holds)
        {
            _claim = claim?.Revision == revision ? claim : (revision, TimeProvider.System.GetTimestamp());
            if (!_hasYielded)
            {
                Yields(logger, subject);
            }
        }

        _hasYielded = !holds;
        if (changes)
        {
            _written = record.Pending;
            await apply(record.Pending).ConfigureAwait(false);
            var done = record with { Pending = [] };
            await keys.PutAsync(key, done.Encode(), new() { ExpectedRevision = revision }, stop).ConfigureAwait(false);
            _written = [];
            Applied(logger, subject);
        }

        return changes;
    }

    [LoggerMessage(3130, LogLevel.Information, "{Subject} has got the settings that this build declares")]
    private static partial void Applied(ILogger logger, string subject);

    [LoggerMessage(
        3131,
        LogLevel.Warning,
        "{Subject} keeps the settings of a later build; those of this one hold again a minute after the last copy of that has stopped"
    )]
    private static partial void Yields(ILogger logger, string subject);
}
