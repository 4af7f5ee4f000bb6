using Microsoft.Extensions.Logging;
using Wetware.Client.Identity;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Platform.Storage;

namespace Wetware.Host.Access;

/// <summary>
/// Refuses to start a node without a security option that it had before, unless the options say that this is intended. One such node would
/// give every peer the data of the whole cluster. The file <c>security</c> in the data folder records the security options of the previous
/// start, as a <see cref="SecurityFile"/>.
/// </summary>
internal sealed class SecurityGuard
{
    public const string FileName = "security";
    public const string Authority = "authority";
    public const string Policy = "policy";

    private readonly RuntimeOptions _options;
    private readonly AccessMode _mode;
    private readonly DataFolder _folder;
    private readonly PeerKey _key;
    private readonly ILogger _logger;
    private readonly SecurityRecord _now;
    private readonly SecurityRecord? _stored;
    private readonly TaskCompletionSource _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Compares the options with what the files of the folder remember.</summary>
    /// <exception cref="WetwareOptionsException">A security option of an earlier start is missing.</exception>
    /// <exception cref="StorageException">The record cannot be read, or is damaged.</exception>
    public SecurityGuard(RuntimeOptions options, AccessMode mode, DataFolder folder, FolderHistory history, PeerKey key, ILogger logger)
    {
        _options = options;
        _mode = mode;
        _folder = folder;
        _key = key;
        _logger = logger;
        (_now, _stored) = (SecurityRecord.Of(options, mode), Load(folder));

        // Only the nodes of a closed cluster save a policy or revocations in the folder. These files count even if there is a record:
        // release 0.1.0, which does not update the record, may have saved them later.
        var known = _stored ?? (history.HasHeldLog ? Infer() : new());
        if (known is { IsClosed: false, IsOpened: false } && (folder.HasPolicy || folder.HasRevocations))
        {
            // These files do not say what closed the cluster, so it may have been a secret.
            known = known with { IsClosed = true, HasSecret = true };
        }

        Require(known, []);
    }

    /// <summary>The values of <see cref="RuntimeOptions.DropSecurity"/>.</summary>
    public static IReadOnlyList<string> Droppable => [Authority, Policy];

    /// <summary>
    /// A task that fails if the node was stopped from joining a cluster because its own options would weaken that cluster's access control.
    /// </summary>
    public Task Refused => _refused.Task;

    private bool IsOpened => !_now.IsClosed && (_options.Open || _stored?.IsOpened == true);

    /// <summary>
    /// Whether the folder's cluster can be expected to have revocations or a policy: an authority or an allow list has closed it, or a
    /// secret has and the node knows of some. True if the record is damaged.
    /// </summary>
    public static bool MayHaveRules(DataFolder folder)
    {
        try
        {
            return Load(folder) switch
            {
                null => folder.HasPolicy || folder.HasRevocations,
                { HasSecret: true } => folder.HasRevocations || folder.LoadPolicy() is [_, ..],
                var record => record.IsClosed,
            };
        }
        catch (StorageException)
        {
            return true;
        }
    }

    /// <summary>Records the options of a restore, and makes the first start read the record in the backup.</summary>
    /// <param name="folder">The restored folder.</param>
    /// <param name="options">The options of the restore.</param>
    /// <param name="mode">How these options keep strangers out.</param>
    /// <param name="recorded">
    /// The record in the backup. If it names an authority, the first start is checked against that one, and the authority in the options is
    /// not recorded.
    /// </param>
    public static void MarkRestored(DataFolder folder, RuntimeOptions options, AccessMode mode, SecurityRecord recorded)
    {
        var record = SecurityRecord.Of(options, mode);
        if (mode.HasAutomaticSecret)
        {
            // Nobody has chosen this secret, so the first start is bound only by the backup.
            record = record with { IsClosed = false, HasSecret = false };
        }

        var earlier = Load(folder);
        var restored = record with
        {
            IsClosed = record.IsClosed || earlier?.IsClosed == true,
            HasSecret = record.HasSecret || (!record.IsClosed && earlier?.HasSecret == true),
            Authority = recorded.Authority.IsNone ? record.Authority : PeerId.None,
            IsRestored = true,
        };
        Write(folder, new(restored, options.Namespace));
    }

    /// <summary>
    /// Saves the security options in the data folder. If the folder was restored or has no record, it first compares them with the record
    /// in the replicated state. Must be called before clients are served.
    /// </summary>
    /// <param name="state">The replicated state; null if the log is empty.</param>
    /// <exception cref="WetwareOptionsException">A security option that the replicated state records is missing.</exception>
    public async Task CompleteAsync(SecurityBook? state)
    {
        if (state is not null && _stored is null or { IsRestored: true })
        {
            var known = await state.ReadAsync(isLinear: false).ConfigureAwait(false);
            // In a restored folder, the successions of the authority's keys are only in the replicated state, and not yet in a file.
            var chain = new Authorities(_options.Namespace, known.Authority);
            if (!chain.IsNone && !_now.Authority.IsNone && known.Authority != _now.Authority)
            {
                await state.ReadStatementsAsync(chain).ConfigureAwait(false);
            }

            Require(known, chain.Successions);
        }

        var next = _now with { IsOpened = IsOpened };
        try
        {
            if (next != _stored)
            {
                Write(_folder, new(next, _options.Namespace));
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A node must start on a full disk, so that clients can delete data.
            Log.SecurityNotSaved(_logger, PathIn(_folder), StorageFault.Explain(failure));
        }
    }

    /// <summary>
    /// Compares this node's security options with a member's, before the node joins with an empty log. The member would admit the node even
    /// if the node has no access control.
    /// </summary>
    /// <exception cref="WetwareException">The node would open the cluster. <see cref="Refused"/> has failed.</exception>
    public async Task RequireJoinAsync(RemoteNode member, CancellationToken limit)
    {
        if (!_now.IsClosed && !IsOpened && await IsClosedAsync(member, limit).ConfigureAwait(false))
        {
            var refusal = StillClosed($"the cluster of member {member.Peer} is closed");
            _refused.TrySetException(refusal);
            throw new WetwareException(FailureReason.Denied, refusal.Message);
        }
    }

    private static async Task<bool> IsClosedAsync(RemoteNode member, CancellationToken limit)
    {
        using var answer = member.Consensus.Admission(0, limit);
        return (await answer.ConfigureAwait(false)).IsClosed;
    }

    private static string PathIn(DataFolder folder) => Path.Combine(folder.FullPath, FileName);

    private static void Write(DataFolder folder, SecurityFile file) => new SmallFile(folder, FileName).Write(file.ToText());

    private static SecurityRecord? Load(DataFolder folder)
    {
        byte[]? bytes;
        try
        {
            bytes = new SmallFile(folder, FileName).Read();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new StorageException($"{PathIn(folder)}: {StorageFault.Explain(failure)}", failure);
        }

        return bytes is null
            ? null
            : SecurityFile.Parse(bytes)?.Record ?? throw new StorageException($"{PathIn(folder)} is damaged; {SecurityFile.Advice}");
    }

    private static WetwareOptionsException StillClosed(string what) =>
        new(
            $"{what}, and this node would let every peer in. Start it with the cluster's secret, --authority or --allow, or reopen it with --open (options SecretFile, Authority, Allow, Open)"
        );

    /// <summary>Infers the record from the files of a data folder that release 0.1.0 wrote. That release stored no record.</summary>
    private SecurityRecord Infer() =>
        new()
        {
            IsClosed = !_key.Certificate.IsEmpty,
            Authority = MembershipCertificate.TryRead(_key.Certificate.Span, _options.Namespace, out var own) ? own.Issuer : PeerId.None,
            // A node saves the cluster's policy before any revocation, unless it has a policy file.
            HasPolicy = _folder.HasRevocations && !_folder.HasPolicy,
        };

    private void Require(SecurityRecord known, IEnumerable<ReadOnlyMemory<byte>> successions)
    {
        var folder = $"data folder {_folder.FullPath}";
        if (known.IsClosed && !_now.IsClosed)
        {
            var what = $"{folder} belongs to a closed cluster" + (known.Authority.IsNone ? "" : $" (authority {known.Authority})");
            Log.SecurityDropped(_logger, _options.Open ? "its secret, authority or allow list" : throw StillClosed(what));
        }
        else if (!known.Authority.IsNone && !Continues(known.Authority, successions))
        {
            Drop(Authority, $"--authority {known.Authority} (option Authority)");
        }
        else if (known is { IsClosed: true, HasSecret: false } && _mode.HasAutomaticSecret)
        {
            // The automatic secret would keep strangers out, but also the cluster's own members and clients.
            Drop(Authority, "--allow or --authority (options Allow, Authority)");
        }

        if (known.HasPolicy && !_now.HasPolicy)
        {
            Drop(Policy, "--policy or a session policy (options PolicyFile, SessionPolicy)");
        }

        void Drop(string name, string option) =>
            Log.SecurityDropped(
                _logger,
                Drops(name, known)
                    ? option
                    : throw new WetwareOptionsException(
                        $"{folder} was protected with {option}. Start the node with that again, or confirm with --drop-security {name} (option DropSecurity)"
                    )
            );
    }

    /// <summary>
    /// Whether the options confirm that a security option is dropped. <c>--open</c> counts as a confirmation only if the node did not
    /// already run with <c>--open</c>.
    /// </summary>
    private bool Drops(string name, SecurityRecord known) => _options.DropSecurity.Contains(name) || (_options.Open && !known.IsOpened);

    /// <summary>
    /// Whether the authority of the options is the former one, or is linked to it by successions. The node's certificate proves nothing,
    /// because any key can sign one.
    /// </summary>
    /// <param name="former">The remembered authority.</param>
    /// <param name="successions">Signed statements that name a successor key, in addition to those saved in the data folder.</param>
    private bool Continues(PeerId former, IEnumerable<ReadOnlyMemory<byte>> successions) =>
        !_now.Authority.IsNone
        && (
            _now.Authority == former
            || successions
                .Concat(_folder.LoadRevocations().Select(static bytes => (ReadOnlyMemory<byte>)bytes))
                .Select(bytes => Statement.Open(bytes.Span, _options.Namespace))
                .Any(statement =>
                    statement is { IsRevocation: false } && (statement.Peer == _now.Authority || statement.Signer == _now.Authority)
                )
        );
}
