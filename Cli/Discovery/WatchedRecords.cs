using Wetware.Core;
using Wetware.Protocol.Routing;

namespace Wetware.Cli.Discovery;

/// <summary>
/// The last printed result of a query. After a reconnect, a node sends its whole result again, and only the difference is printed.
/// </summary>
/// <param name="print">Prints a line. Its first argument is null for a record of the initial result.</param>
internal sealed class WatchedRecords(Action<ClusterChangeKind?, ClusterRecord> print)
{
    private readonly Dictionary<PeerId, ClusterRecord> _known = [];
    private readonly HashSet<PeerId> _confirmed = [];
    private bool _isFirst = true;
    private bool _isConfirming = true;

    /// <summary>Called when a node starts to send its result.</summary>
    public void Begin()
    {
        _confirmed.Clear();
        _isConfirming = true;
    }

    /// <summary>Applies changes from a node, and prints those that differ from what was already printed.</summary>
    public void Apply(ClusterChanges changes)
    {
        foreach (var change in changes.Items)
        {
            Apply(change);
        }

        if (_isConfirming && changes.IsCurrent)
        {
            _isConfirming = false;
            _isFirst = false;
            foreach (var record in _known.Values.Where(record => !_confirmed.Contains(record.Peer)).ToList())
            {
                _known.Remove(record.Peer);
                print(ClusterChangeKind.Left, record);
            }
        }
    }

    private void Apply(ClusterChange change)
    {
        var record = change.Record;
        if (change.Kind == ClusterChangeKind.Left)
        {
            _known.Remove(record.Peer);
            print(ClusterChangeKind.Left, record);
            return;
        }

        if (_isConfirming)
        {
            _confirmed.Add(record.Peer);
        }

        if (!_known.TryGetValue(record.Peer, out var old))
        {
            print(_isFirst ? null : ClusterChangeKind.Joined, record);
        }
        else if (!SaysTheSame(old, record))
        {
            print(ClusterChangeKind.Updated, record);
        }

        _known[record.Peer] = record;
    }

    /// <summary>Compares two records without their heartbeat sequence number, which always changes.</summary>
    private static bool SaysTheSame(ClusterRecord one, ClusterRecord other) =>
        one.Server == other.Server
        && one.Ttl == other.Ttl
        && one.Host == other.Host
        && one.Meta.SequenceEqual(other.Meta)
        && one.Addresses.SequenceEqual(other.Addresses);
}
