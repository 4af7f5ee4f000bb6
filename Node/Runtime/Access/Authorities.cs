using System.Collections.Concurrent;
using System.Collections.Immutable;
using Wetware.Core;

namespace Wetware.Host.Access;

/// <summary>
/// The keys that can sign certificates, and the peers that they have revoked. The keys form a chain: each key names its successor, and only
/// a later key can revoke an earlier one. A statement is such a signed succession, or a signed revocation. All nodes accept the same
/// statements in the same order. So they agree on the revoked peers, whichever key of the chain is in their options. Safe for concurrent
/// use.
/// </summary>
/// <param name="ns">The cluster's name.</param>
/// <param name="first">The authority key that is configured on this node; none if the cluster has no authority.</param>
internal sealed class Authorities(string ns, PeerId first)
{
    /// <summary>
    /// The maximum number of statements that are kept although their signer is unknown. Further ones are dropped, so that a bad member
    /// cannot fill the memory.
    /// </summary>
    private const int UnprovenMax = 65_536;

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<PeerId, byte> _revoked = new();

    /// <summary>
    /// Statements signed by unknown keys, which may prove to be predecessors of the configured key. Null once that key's predecessor is
    /// known.
    /// </summary>
    private List<Statement>? _unproven = [];
    private ImmutableArray<PeerId> _keys = first.IsNone ? [] : [first];

    /// <summary>Creates the authorities of a secret. They form no chain, and only the options change them.</summary>
    /// <param name="ns">The cluster's name.</param>
    /// <param name="ofSecret">The key of each entry of the secret. The first one counts as the newest.</param>
    public Authorities(string ns, IReadOnlyList<PeerId> ofSecret)
        : this(ns, ofSecret[0])
    {
        _keys = [.. ofSecret.Reverse()];
        IsOfSecret = true;
    }

    /// <summary>Whether the keys are derived from a secret.</summary>
    public bool IsOfSecret { get; }

    /// <summary>Whether the cluster has no authority.</summary>
    public bool IsNone => first.IsNone;

    /// <summary>The key that has no successor. Throws if the cluster has no authority.</summary>
    public PeerId Newest => _keys[^1];

    /// <summary>
    /// The statements that had an effect, in their order. Passing them to <c>Accept</c> of a new instance restores this state.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Statements { get; private set; } = [];

    /// <summary>Those of the statements that name a successor.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Successions { get; private set; } = [];

    /// <summary>The place of a key among those that can sign certificates, the newest last; negative if it cannot.</summary>
    public int IndexOf(in PeerId key) => _keys.IndexOf(key);

    public bool IsRevoked(in PeerId peer) => _revoked.ContainsKey(peer);

    /// <summary>Parses a statement that a client asks to store. A statement that is already stored is accepted again.</summary>
    /// <exception cref="WetwareException">The statement is invalid, or would have no effect on at least one node.</exception>
    public Statement Check(ReadOnlySpan<byte> bytes)
    {
        var keys = _keys;
        var statement = Statement.Open(bytes, ns);
        var refusal = statement switch
        {
            _ when IsNone =>
                "this cluster has no authority; take the peer out of --allow (option Allow) on every node, or restrict it with 'ww policy set'",
            _ when statement is null || !keys.Contains(statement.Signer) => "the statement is not signed by this cluster's authority",
            _ when IsOfSecret => statement.IsRevocation && !keys.Contains(statement.Peer)
                ? null
                : "this cluster has a secret; to replace it, list the old and the new one (docs/operate/security.md)",
            { IsRevocation: false } when keys is [.., var last, var next] && (last, next) == (statement.Signer, statement.Peer) => null,
            _ when statement.Signer != keys[^1] => $"key {statement.Signer} was replaced; sign with its successor {keys[^1]}",
            { IsRevocation: true } => statement.Peer == keys[^1] ? "the authority cannot end itself; replace it first" : null,
            { IsMutual: false } => "the new key must sign the succession too",
            _ => keys.Contains(statement.Peer) || IsRevoked(statement.Peer)
                ? $"key {statement.Peer} was used before; take a new one"
                : null,
        };
        return refusal is null ? statement! : throw new WetwareException(FailureReason.Denied, refusal);
    }

    /// <summary>Adds the next stored statement.</summary>
    /// <returns>
    /// The statements that take effect through this call, which can include buffered ones. Empty if this statement is invalid, already
    /// known, or signed by an unknown key.
    /// </returns>
    public IReadOnlyList<Statement> Accept(ReadOnlySpan<byte> bytes)
    {
        if (Statement.Open(bytes, ns) is not { } statement)
        {
            return [];
        }

        lock (_gate)
        {
            var accepted =
                IsOfSecret ? RevokeUnderSecret(statement)
                : !_keys.Contains(statement.Signer) ? Inherit(statement)
                : TryApply(statement) ? [statement]
                : [];
            Statements = Statements.ToImmutableList().AddRange(accepted.Select(static one => one.Bytes));
            Successions = Successions
                .ToImmutableList()
                .AddRange(accepted.Where(static one => !one.IsRevocation).Select(static one => one.Bytes));
            Invariant.Check(_keys.IsEmpty == IsNone);
            return accepted;
        }
    }

    /// <summary>
    /// Applies a stored revocation, whichever key has signed it: it was checked when it was stored. Otherwise a peer with certificates of
    /// the old and the new secret, whom the old one has revoked, would be admitted again at the end of a rotation.
    /// </summary>
    private List<Statement> RevokeUnderSecret(Statement statement) =>
        statement.IsRevocation && !_keys.Contains(statement.Peer) && _revoked.TryAdd(statement.Peer, 0) ? [statement] : [];

    private bool TryApply(Statement statement)
    {
        var signer = statement.Signer;
        var peer = statement.Peer;
        Invariant.Check(_gate.IsHeldByCurrentThread && _keys.Contains(signer));
        var applies = statement.IsRevocation
            ? _keys.IndexOf(peer) < _keys.IndexOf(signer) && _revoked.TryAdd(peer, 0)
            : signer == _keys[^1] && !_keys.Contains(peer) && !IsRevoked(peer);
        if (applies)
        {
            _keys = statement.IsRevocation ? _keys.Remove(peer) : _keys.Add(peer);
        }

        return applies;
    }

    /// <summary>
    /// Buffers a statement that an unknown key has signed, until a succession proves that the configured key descends from an earlier key.
    /// Then returns the successions and revocations of the earlier keys, which take effect. Until then, returns an empty list.
    /// </summary>
    private List<Statement> Inherit(Statement statement)
    {
        var isProof = statement.IsMutual && statement.Peer == first && _keys.Contains(first);
        if (_unproven is null || (!isProof && _unproven.Count == UnprovenMax))
        {
            return [];
        }

        _unproven.Add(statement);
        if (!isProof)
        {
            return [];
        }

        var inherited = new List<Statement>();
        var key = first;
        foreach (var earlier in Enumerable.Reverse(_unproven))
        {
            if (earlier.IsRevocation ? earlier.Signer == key && _revoked.TryAdd(earlier.Peer, 0) : earlier.IsMutual && earlier.Peer == key)
            {
                inherited.Add(earlier);
                key = earlier.Signer;
            }
        }

        Invariant.Check(inherited.Count > 0);
        _unproven = null;
        inherited.Reverse();
        return inherited;
    }
}
