using System.Buffers;
using System.Text;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Membership.Gossip.Wire;

/// <summary>
/// Encrypts and authenticates ("seals") frames, which are gossip packets, each for one receiver. Two members derive their shared secret
/// from their session keys, which their signed records carry and which are rotated periodically. An introduction is a frame to a member
/// that may not know the sender: it carries the sender's session key, and is encrypted for the receiver's identity key.
/// </summary>
internal sealed class FrameSeal : IDisposable
{
    /// <summary>The length of the authentication tag, in bytes: 128 bits.</summary>
    internal const int TagBytes = 16;

    /// <summary>The size in bytes of a public session key and its one-byte number.</summary>
    internal const int SessionBytes = 1 + SessionKey.PublicBytes;

    /// <summary>
    /// The highest number (epoch) of a session key. Each rotation raises the number, and after this value it wraps around to one.
    /// </summary>
    internal const byte EpochMax = 15;

    /// <summary>
    /// How long after a key rotation the previous key is still used with members that know it, in milliseconds. The new key spreads in this
    /// time.
    /// </summary>
    private const ulong SettleMs = 30_000;

    private readonly PeerKey _key;
    private readonly ulong _self;
    private readonly byte[] _purpose;
    private readonly Dictionary<(ulong Peer, byte Keys), SecurityAssociation> _associations = [];
    private SessionKey _current;
    private SessionKey? _last;
    private byte _epoch;
    private ulong _settlesAt;
    private ulong _sent;

    /// <param name="key">This peer's private identity key; the caller still owns it.</param>
    /// <param name="ns">The cluster's name, which secrets depend on.</param>
    /// <param name="server">The id of this run of the peer's process. It determines the number of the first session key.</param>
    internal FrameSeal(PeerKey key, string ns, ServerId server)
    {
        (_key, _self, _purpose) = (key, key.Peer.Tail, Encoding.UTF8.GetBytes("ww-frame/" + ns));
        _current = new SessionKey(key.Provider);
        _epoch = (byte)(1 + (server.Value % EpochMax));
        Session = [_epoch, .. _current.Public];
    }

    /// <summary>This peer's session key with its number, as its record must carry it.</summary>
    internal byte[] Session { get; private set; }

    /// <summary>Rotates the session key. The previous key is kept until the next rotation; the key before it is destroyed.</summary>
    internal void Renew(ulong now)
    {
        _last?.Dispose();
        (_last, _current) = (_current, new SessionKey(_key.Provider));
        _settlesAt = now + SettleMs;
        _epoch = Next(_epoch);
        Session = [_epoch, .. _current.Public];
        foreach (var id in _associations.Keys.Where(id => id.Keys >> 4 != 0 && id.Keys >> 4 != Before(_epoch)).ToArray())
        {
            _associations.Remove(id, out var old);
            old!.Dispose();
        }
    }

    /// <summary>Seals a frame; false if key agreement with the receiver fails.</summary>
    /// <param name="to">The receiver.</param>
    /// <param name="introduces">Whether the frame has this peer's record, since the receiver may not know it.</param>
    /// <param name="plain">The frame.</param>
    /// <param name="now">The present, in milliseconds.</param>
    /// <param name="output">Receives the sealed frame. Must be empty.</param>
    internal bool TrySeal(SignedRecord to, bool introduces, ReadOnlySpan<byte> plain, ulong now, ArrayBufferWriter<byte> output)
    {
        Invariant.Check(output.WrittenCount == 0);
        var (mine, theirs) = KeysFor(to, now);
        if (introduces && !IsMutual(to, mine, theirs))
        {
            (mine, theirs) = (_epoch, 0);
        }

        if (Find(to, mine, theirs) is not { } association)
        {
            return false;
        }

        // The frame number is part of the nonce. All members share one counter, which never falls behind the clock, so a secret that is
        // evicted and derived again never reuses a nonce.
        _sent = Math.Max(_sent + 1, now);
        SealHeader.Write(output, Keys(theirs, mine), theirs == 0 ? Session : default, _self, _sent);
        association.Seal(_sent, _self > to.Tail, plain, output);
        return true;
    }

    /// <summary>
    /// Stops assuming that a dead member knows the secret that it shared with this node. The member may have changed its keys, so the next
    /// frame with this node's record is sent as an introduction.
    /// </summary>
    internal void Doubt(SignedRecord dead, ulong now)
    {
        var (mine, theirs) = KeysFor(dead, now);
        _associations.GetValueOrDefault((dead.Tail, Keys(mine, theirs)))?.IsMutual = false;
    }

    /// <summary>The secret that a frame was sealed with, if the sender's record is known; null if there is none.</summary>
    internal SecurityAssociation? Find(in SealHeader header, SignedRecord? sender)
    {
        var (mine, theirs) = ((byte)(header.Keys >> 4), (byte)(header.Keys & EpochMax));
        return sender is null || mine == 0 || theirs == 0 ? null : Find(sender, mine, theirs);
    }

    /// <summary>The cached secret of an earlier introduction with the same sender and session key; null if there is none.</summary>
    internal SecurityAssociation? FindIntroduced(in SealHeader header) =>
        _associations.TryGetValue((header.From, header.Keys), out var known) && known.Theirs.SequenceEqual(header.Session) ? known : null;

    /// <summary>
    /// Derives the secret of an introduction, which takes a third of a millisecond; null if the header's session key is invalid.
    /// </summary>
    internal SecurityAssociation? Meet(in SealHeader header) =>
        _key.Agree(header.Session[1..], _purpose) is { } secret ? new SecurityAssociation(header.Session.ToArray(), secret) : null;

    /// <summary>Caches the secret of an authenticated introduction, together with its replay window.</summary>
    internal void Keep(in SealHeader header, SecurityAssociation association) => Keep((header.From, header.Keys), association);

    public void Dispose()
    {
        Clear();
        _current.Dispose();
        _last?.Dispose();
    }

    private static byte Keys(byte upper, byte lower) => (byte)((upper << 4) | lower);

    private static byte Next(byte epoch) => (byte)((epoch % EpochMax) + 1);

    private static byte Before(byte epoch) => epoch == 1 ? EpochMax : (byte)(epoch - 1);

    /// <summary>
    /// The numbers of the session keys for a frame to a member: the newest ones or, for a while after a rotation, the pair that was in use
    /// before the rotation.
    /// </summary>
    private (byte Mine, byte Theirs) KeysFor(SignedRecord to, ulong now)
    {
        var theirs = to.Session.IsEmpty ? (byte)0 : to.Session.Span[0];
        if (theirs != 0 && _last is not null && now < _settlesAt)
        {
            var last = Before(_epoch);
            foreach (var known in (ReadOnlySpan<byte>)[theirs, Before(theirs)])
            {
                if (_associations.ContainsKey((to.Tail, Keys(last, known))))
                {
                    return (last, known);
                }
            }
        }

        return (_epoch, theirs);
    }

    private bool IsMutual(SignedRecord other, byte mine, byte theirs) =>
        _associations.TryGetValue((other.Tail, Keys(mine, theirs)), out var known)
        && known.IsMutual
        && (other.Session.Span[0] != theirs || known.Theirs.SequenceEqual(other.Session.Span));

    private SecurityAssociation? Find(SignedRecord other, byte mine, byte theirs)
    {
        var session = theirs == 0 ? default : other.Session.Span;
        var isSaid = session.IsEmpty || session[0] == theirs;
        var id = (other.Tail, Keys(mine, theirs));
        if (_associations.TryGetValue(id, out var known) && (!isSaid || known.Theirs.SequenceEqual(session)))
        {
            return known;
        }

        var own =
            mine == _epoch ? _current
            : mine == Before(_epoch) ? _last
            : null;
        if (own is null || !isSaid || other.Signer is null || (theirs != 0 && session.IsEmpty))
        {
            return null;
        }

        var secret =
            theirs != 0 ? own.Agree(session[1..], _purpose)
            : other.Exchange.IsEmpty ? own.Agree(other.Signer, _purpose)
            : own.Agree(other.Exchange.Span, _purpose);
        if (secret is null)
        {
            return null;
        }

        var association = new SecurityAssociation(session.ToArray(), secret);
        Keep(id, association);
        return association;
    }

    private void Keep((ulong Peer, byte Keys) id, SecurityAssociation association)
    {
        if (_associations.TryGetValue(id, out var old))
        {
            if (ReferenceEquals(old, association))
            {
                return;
            }

            old.Dispose();
        }
        else if (_associations.Count >= Limits.SecurityAssociationsMax)
        {
            Clear();
        }

        _associations[id] = association;
        Invariant.Check(_associations.Count <= Limits.SecurityAssociationsMax);
    }

    private void Clear()
    {
        foreach (var association in _associations.Values)
        {
            association.Dispose();
        }

        _associations.Clear();
    }
}
