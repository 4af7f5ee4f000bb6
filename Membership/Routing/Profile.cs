using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Unicode;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Membership.Routing;

/// <summary>
/// The rarely changing data of a peer: its host name, labels and addresses. Immutable, and shared by every record with the same content.
/// Invariant: the labels are sorted and distinct, and everything is within the limits of gossip.
/// </summary>
public sealed class Profile
{
    private const int VersionBytesMax = 64;

    private readonly Label[] _meta;
    private readonly Multiaddr[] _addresses;

    private Profile(PeerId peer, Label? host, Label[] meta, Multiaddr[] addresses)
    {
        Peer = peer;
        Span<byte> text = stackalloc byte[Base58.DigitsMax];
        Name = new Label(text[..Base58.Encode(peer.Bytes, text)]);
        Host = host;
        _meta = meta;
        _addresses = addresses;
        SizeBytes = peer.Bytes.Length + (host?.Bytes.Length ?? 0);
        foreach (var label in meta)
        {
            SizeBytes += label.Bytes.Length;
        }

        foreach (var address in addresses)
        {
            SizeBytes += address.Bytes.Length;
        }
    }

    /// <summary>The peer.</summary>
    public PeerId Peer { get; }

    /// <summary>The peer's id as base58 text.</summary>
    public Label Name { get; }

    /// <summary>The host name; null if the peer does not publish it.</summary>
    public Label? Host { get; }

    /// <summary>The labels, each "key=value", in byte order.</summary>
    public ReadOnlySpan<Label> Meta => _meta;

    /// <summary>The addresses where the peer can be dialed, in its order of preference.</summary>
    public ReadOnlySpan<Multiaddr> Addresses => _addresses;

    /// <summary>Identifies the cluster that the peer's replicated data comes from; null if the peer does not publish it.</summary>
    internal Lineage? Lineage { get; private init; }

    /// <summary>The version of the peer's software; empty if the peer does not say.</summary>
    public string Version { get; private init; } = "";

    /// <summary>The total size of the peer id, host name, labels and addresses, in bytes.</summary>
    internal int SizeBytes { get; }

    /// <summary>Makes a profile.</summary>
    /// <exception cref="ArgumentException">A value is not text, is a label without '=', or exceeds a limit, which the message names.</exception>
    public static Profile Create(PeerId peer, string host, IReadOnlyList<string> meta, IReadOnlyList<Multiaddr> addresses)
    {
        var labels = new List<ReadOnlyMemory<byte>>(meta.Count);
        foreach (var label in meta)
        {
            labels.Add(Encoding.UTF8.GetBytes(label));
        }

        return TryCreate(peer, Encoding.UTF8.GetBytes(host), labels, addresses, out var profile, out var error)
            ? profile
            : throw new ArgumentException(error, nameof(meta));
    }

    /// <summary>Creates a profile from untrusted data. Returns false and the reason if the data is invalid.</summary>
    public static bool TryCreate(
        PeerId peer,
        ReadOnlySpan<byte> host,
        IReadOnlyList<ReadOnlyMemory<byte>> meta,
        IReadOnlyList<Multiaddr> addresses,
        [NotNullWhen(true)] out Profile? profile,
        [NotNullWhen(false)] out string? error
    )
    {
        profile = null;
        error =
            peer.IsNone ? "no peer id"
            : !IsText(host, Limits.HostBytesMax) ? $"the host name is not text of at most {Limits.HostBytesMax} bytes"
            : meta.Count > Limits.LabelsMax ? $"more than {Limits.LabelsMax} labels"
            : addresses.Count > Limits.AddressesMax ? $"more than {Limits.AddressesMax} addresses"
            : null;
        if (error is not null)
        {
            return false;
        }

        var labels = new Label[meta.Count];
        for (var i = 0; i < labels.Length; i++)
        {
            var bytes = meta[i].Span;
            if (!IsText(bytes, Limits.LabelBytesMax) || bytes.IndexOf((byte)'=') <= 0)
            {
                error = $"a label is not \"key=value\" of at most {Limits.LabelBytesMax} bytes";
                return false;
            }

            labels[i] = Label.OfMeta(bytes);
        }

        profile = new Profile(peer, host.IsEmpty ? null : new Label(host), Distinct(labels), [.. addresses]);
        return true;
    }

    /// <summary>A copy of the profile with another <c>Lineage</c>.</summary>
    internal Profile With(Lineage? lineage) => new(Peer, Host, _meta, _addresses) { Lineage = lineage, Version = Version };

    /// <summary>The same profile with another version. A version that is not UTF-8 text of at most 64 bytes is treated as absent.</summary>
    internal Profile WithVersion(ReadOnlySpan<byte> version) =>
        new(Peer, Host, _meta, _addresses)
        {
            Lineage = Lineage,
            Version = IsText(version, VersionBytesMax) ? Encoding.UTF8.GetString(version) : "",
        };

    /// <summary>The value of the label with a key, or an empty string if there is none.</summary>
    public string MetaValue(string key)
    {
        foreach (var label in _meta)
        {
            var text = label.ToString();
            if (text.Length > key.Length && text[key.Length] == '=' && text.StartsWith(key, StringComparison.Ordinal))
            {
                return text[(key.Length + 1)..];
            }
        }

        return "";
    }

    /// <summary>Whether another profile of the same peer has the same content, apart from its lineage.</summary>
    internal bool SaysTheSame(Profile other)
    {
        if (Peer != other.Peer || Label.Compare(Host, other.Host) != 0 || Meta.Length != other.Meta.Length)
        {
            return false;
        }

        for (var i = 0; i < _meta.Length; i++)
        {
            if (Label.Compare(_meta[i], other._meta[i]) != 0)
            {
                return false;
            }
        }

        return Version == other.Version && Addresses.SequenceEqual(other.Addresses);
    }

    private static bool IsText(ReadOnlySpan<byte> bytes, int max) => bytes.Length <= max && Utf8.IsValid(bytes) && !bytes.Contains((byte)0);

    private static Label[] Distinct(Label[] labels)
    {
        Array.Sort(labels, Label.Compare);
        var count = 0;
        for (var i = 0; i < labels.Length; i++)
        {
            if (count == 0 || Label.Compare(labels[count - 1], labels[i]) != 0)
            {
                labels[count++] = labels[i];
            }
        }

        return count == labels.Length ? labels : labels[..count];
    }
}
