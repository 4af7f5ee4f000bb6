using Wetware.Core;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// Decides when a member without a group founds one. The first of the listed addresses does so, once every listed member has said that it
/// has no group either. The others get the first snapshot from the founder, like any member that is behind.
/// </summary>
/// <remarks>
/// A majority would not be enough. Members 1 and 2 found a group and commit a command, while 3 has never run. Then 1 goes down, and 2
/// loses its disk. Members 2 and 3 are a majority without a group, but a new group would answer as if the command had never been.
/// </remarks>
internal sealed class Founding(NodeId self, ReplicaSettings settings, Peers peers)
{
    /// <summary>
    /// How long a founder listens first. It may have lost its folder, in a group whose members are no longer those of its list. Their
    /// greetings then tell it of the group.
    /// </summary>
    private const int ListeningTicks = 3 * DriverLimits.RetryTicks;

    private const string Waits = "it waits for the leader of a group to add it";

    private readonly string? _founder = settings.Founders.Min(StringComparer.Ordinal);
    private int _ticks;
    private bool _hasMetGroup;

    // A member of a group that has greeted this one, and that it may not join.
    private string? _stranger;

    /// <summary>Why this member has no group yet; null if it can found one.</summary>
    public string? Obstacle()
    {
        if (_founder is null || peers.Heard.Any(peer => peer.Group != 0 && peers.MayJoin(peer.Group)))
        {
            _hasMetGroup = true;
            return Waits;
        }

        _stranger ??= peers.Heard.FirstOrDefault(static peer => peer.Group != 0)?.Address;
        if (_hasMetGroup)
        {
            return Waits;
        }

        if (_stranger is not null)
        {
            return $"the group of {_stranger} has a member at this address, and none of the other Members is in that group. To join it, "
                + "start this member with no Members. To found a new group, remove this address from that one, and restart this member";
        }

        if (settings.HasLostFolder)
        {
            return "its former folder was refused, so it founds no group. To join its old one, start it with no Members. To found a new, "
                + "empty group instead, delete the file that has the folder's path with the ending .lost, and restart this member";
        }

        foreach (var address in Others())
        {
            if (peers.At(address) is not { } peer)
            {
                return $"a new group needs all its members once, and {address} does not answer; start it, with exactly that spelling of its address";
            }

            if (!peers.SharesFounders(peer))
            {
                return $"{address} was started with other Members";
            }
        }

        if (!string.Equals(_founder, settings.Address, StringComparison.Ordinal))
        {
            return $"it waits for {_founder} to found the group";
        }

        return _ticks < ListeningTicks ? "it listens for an existing group" : null;
    }

    public void Tick() => _ticks = Math.Min(_ticks + 1, ListeningTicks);

    /// <summary>The roster of the new group.</summary>
    public Roster Found(ulong group) =>
        Others()
            .Aggregate(new Roster(group, [settings.Address], [(self, settings.Address)]), (roster, address) =>
                roster.Want(address).Seat(peers.At(address)!.Id, address)
            );

    private IEnumerable<string> Others() =>
        settings.Founders.Where(address => !string.Equals(address, settings.Address, StringComparison.Ordinal));
}
