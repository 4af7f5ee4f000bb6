using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// The driver's part of the replicated state: which addresses should be members, and which process holds each seat in the Raft
/// configuration. A process is known by the random id of its folder. So one that has lost its folder is a stranger, and cannot vote in the
/// name of the member that it was. Immutable.
/// </summary>
/// <param name="Group">The random id of the group; zero on a member that has none yet.</param>
/// <param name="Wanted">The addresses that users have asked for, in order.</param>
/// <param name="Seats">The address of each id in the Raft configuration, in the order of the ids.</param>
internal sealed record Roster(ulong Group, ImmutableArray<string> Wanted, ImmutableArray<(NodeId Id, string Address)> Seats)
{
    private const byte Version = 1;

    public static Roster None { get; } = new(0, [], []);

    /// <exception cref="InvalidDataException">The bytes are not the output of <see cref="Encode"/>.</exception>
    public static Roster Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new FieldReader(bytes);
        if (fields.Byte() != Version)
        {
            throw new InvalidDataException("a later release has written the snapshot");
        }

        var group = fields.Number();
        var wanted = new string[fields.Count(Limits.MembersMax)];
        for (var i = 0; i < wanted.Length; i++)
        {
            wanted[i] = fields.Address();
        }

        var seats = new (NodeId, string)[fields.Count(Limits.MembersMax)];
        for (var i = 0; i < seats.Length; i++)
        {
            seats[i] = (new(fields.Number()), fields.Address());
        }

        return new(group, [.. wanted], [.. seats]);
    }

    public ReadOnlySpan<byte> Encode()
    {
        var output = new FieldWriter().Byte(Version).Number(Group).Count(Wanted.Length);
        foreach (var address in Wanted)
        {
            output.Address(address);
        }

        output.Count(Seats.Length);
        foreach (var (id, address) in Seats)
        {
            output.Number(id.Value).Address(address);
        }

        return output.Written;
    }

    public string? AddressOf(NodeId id)
    {
        foreach (var seat in Seats)
        {
            if (seat.Id == id)
            {
                return seat.Address;
            }
        }

        return null;
    }

    /// <summary>The id that holds the seat of an address; none if there is no such seat.</summary>
    public NodeId IdAt(string address)
    {
        foreach (var seat in Seats)
        {
            if (string.Equals(seat.Address, address, StringComparison.Ordinal))
            {
                return seat.Id;
            }
        }

        return NodeId.None;
    }

    public Roster Want(string address) =>
        this with
        {
            Wanted = [.. Wanted.Union([address], StringComparer.Ordinal).Order(StringComparer.Ordinal)],
        };

    public Roster Seat(NodeId id, string address) =>
        this with
        {
            Seats = [.. Seats.Where(seat => seat.Id != id).Append((Id: id, Address: address)).OrderBy(static seat => seat.Id)],
        };

    /// <summary>Drops the seats of the ids that have left the configuration.</summary>
    public Roster Within(ConfState members) => this with { Seats = Seats.RemoveAll(seat => !members.Contains(seat.Id)) };
}
