using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Platform.Storage;

namespace Wetware.Host.Access;

/// <summary>
/// Keeps the policy of a node up to date. It comes from the node's policy file if one is configured, and otherwise from the replicated
/// state. The node caches the replicated policy in its data folder, so that the policy also applies directly after a restart.
/// </summary>
/// <remarks>
/// Without a file, a policy has three sources: the cached copy, this node's replica, and the offers of other nodes. The cached copy applies
/// until one of the others has a version, and then the higher version wins. Example:
/// 1. Node 3 restarts and applies its cached copy. Its replica still reports version 0, which means that it has seen no policy. The cached
///    copy stays in force, because dropping it would lift its restrictions.
/// 2. The replica reaches version 3, and lags there. Node 1 offers version 5, which takes a client's rights away. Node 3 applies it.
/// 3. Node 2 offers version 4, and the replica reaches 4 too. Version 5 stays in force, so the client does not get its rights back.
/// 4. The replica catches up, and the offers are dropped. It has version 6, which node 3 cannot parse. Node 3 logs that once, and not at
///    each check, and version 5 stays in force.
/// </remarks>
internal sealed class PolicyWatch
{
    private const string Source = "the cluster's policy";

    private readonly GrantRules _rules;
    private readonly DataFolder _folder;
    private readonly string? _file;
    private readonly string[] _services;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();

    // With a policy file: its stamp at the last read, and whether the next check must read it even with the same stamp.
    private FileStamp _stamp;
    private bool _isReloadDue;

    // The newest policy that was read from this node's replica, or stored through this node. Invariant: its version never falls.
    private volatile StoredPolicy _replicated = new("", 0);

    // The offer with the highest version; null if there was none since the offers were dropped. Guarded by the gate.
    private StoredPolicy? _newestOffer;

    // The policy that AdoptLatest chose last, whether or not it was valid; null before the first call. Guarded by the gate.
    private StoredPolicy? _lastExamined;

    // The text of the copy in the data folder: empty if it says that there is no policy, and null if there is no readable copy.
    private string? _cachedText;

    /// <summary>Loads the policy.</summary>
    /// <param name="options">The validated options.</param>
    /// <param name="folder">The data folder.</param>
    /// <param name="rules">Receive the policy.</param>
    /// <param name="logger">Logs each change.</param>
    /// <exception cref="WetwareOptionsException">The policy file is invalid.</exception>
    public PolicyWatch(RuntimeOptions options, DataFolder folder, GrantRules rules, ILogger logger)
    {
        (_rules, _folder, _file, _logger) = (rules, folder, options.PolicyFile, logger);
        _services = [.. ServiceNames.All.Union(options.Services.Select(static service => service.Name), StringComparer.Ordinal)];
        if (_file is not null)
        {
            _stamp = FileStamp.Of(_file);
            rules.Adopt(PolicyReader.ReadFile(_file, _services));
        }
        else if ((_cachedText = folder.LoadPolicy()) is { } saved)
        {
            // If the cached copy is damaged, clients wait until the replicated policy has been read.
            Adopt(() => Read(saved));
        }
        else if (folder.HasPolicy)
        {
            Log.PolicyInvalid(logger, "its copy in the data folder is damaged, so clients wait for that of the cluster");
        }
        else if (folder.WasUsed && !rules.HasAuthority)
        {
            // Start without a policy. Without certificates, nodes cannot be told from clients, so making logins wait for the replicated
            // policy would leave the nodes waiting for each other.
            rules.Adopt(null);
        }
    }

    /// <summary>The file that applies instead of the cluster's policy; null if there is none.</summary>
    public string? OwnFile => _file;

    /// <summary>The names of the node's services.</summary>
    public IReadOnlyCollection<string> Services => _services;

    /// <summary>Adopts the policy if it has changed. An invalid one is logged, and the previous one stays in force.</summary>
    public async Task CheckAsync(PolicyBook book)
    {
        if (_file is not null)
        {
            CheckFile(_file);
            return;
        }

        try
        {
            // The first read is linearizable, because this replica may not have received the policy yet.
            var known = _replicated;
            var (text, next) = await book.ReadAsync(known.Version, isLinear: !_rules.IsKnown).ConfigureAwait(false);
            Invariant.Check(next >= known.Version);
            Advance(text is null ? known : new(text, next));
        }
        catch (WetwareException) when (!_rules.IsKnown)
        {
            // No leader has answered yet.
        }
    }

    /// <summary>Adopts a committed policy, unless this node knows a newer one or has a file. Safe for concurrent use.</summary>
    public void Advance(StoredPolicy committed)
    {
        if (_file is not null)
        {
            return;
        }

        lock (_gate)
        {
            _replicated = committed.Version > _replicated.Version ? committed : _replicated;
            AdoptLatest();
        }
    }

    /// <summary>
    /// Saves the replicated policy in the data folder, for the next start. If the write fails, the policy still applies, and the next call
    /// tries again.
    /// </summary>
    public void Save()
    {
        if (_file is null && _rules.IsKnown && (_rules.Policy?.Text ?? "") is var current && current != _cachedText)
        {
            _folder.SavePolicy(current);
            _cachedText = current;
        }
    }

    /// <summary>
    /// Adopts the policy that another node knows, if it is newer than the one in this node's replica. Safe for concurrent use.
    /// </summary>
    /// <param name="policy">The other node's policy; null to forget the policies of all earlier calls.</param>
    public void Offer(StoredPolicy? policy)
    {
        lock (_gate)
        {
            _newestOffer = policy?.Version < _newestOffer?.Version ? _newestOffer : policy;
            if (policy is not null && _file is null)
            {
                AdoptLatest();
            }
        }
    }

    /// <summary>Makes the next check read the file, even if it seems unchanged. Safe for concurrent use.</summary>
    public void Reload() => Volatile.Write(ref _isReloadDue, true);

    /// <summary>Checks a policy before it is stored.</summary>
    /// <returns>Null if the text is empty: there is no policy.</returns>
    /// <exception cref="WetwareException">The policy is invalid.</exception>
    public ClusterPolicy? Check(string text) =>
        text.Length == 0 ? null : PolicyReader.RequireContent(PolicyReader.Read(text, "the new policy", _services));

    /// <summary>Parses a policy that the cluster has stored.</summary>
    /// <returns>Null if it is empty: there is no policy.</returns>
    /// <exception cref="WetwareOptionsException">It is invalid.</exception>
    public ClusterPolicy? Read(string text) => text.Length == 0 ? null : PolicyReader.Read(text, Source, _services, isStored: true);

    /// <summary>Applies the newer of the replica's policy and the newest offer. The caller must hold the gate.</summary>
    private void AdoptLatest()
    {
        Invariant.Check(_file is null);
        var latest = _newestOffer?.Version > _replicated.Version ? _newestOffer : _replicated;
        if (latest.Version == 0)
        {
            _rules.AdoptIfUnknown();
        }
        else if (latest != _lastExamined && (latest.Text != (_rules.Policy?.Text ?? "") || !_rules.IsKnown))
        {
            Adopt(() => Read(latest.Text));
        }

        _lastExamined = latest;
    }

    private void CheckFile(string file)
    {
        var stamp = FileStamp.Of(file);
        if (Interlocked.Exchange(ref _isReloadDue, false) || stamp != _stamp)
        {
            _stamp = stamp;

            // A file that is being written can be empty for a moment.
            Adopt(() => PolicyReader.RequireContent(PolicyReader.ReadFile(file, _services)));
        }
    }

    private void Adopt(Func<ClusterPolicy?> read)
    {
        try
        {
            var policy = read();
            _rules.Adopt(policy);
            Log.PolicyChanged(_logger, policy?.Source ?? "none", policy?.Count ?? 0);
        }
        catch (WetwareOptionsException failure)
        {
            Log.PolicyInvalid(_logger, failure.Message);
        }
    }
}
