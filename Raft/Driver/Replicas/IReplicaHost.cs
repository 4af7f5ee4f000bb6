using Wetware.Core;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>What a <see cref="Replica"/> needs besides its folder. The threads and sockets of a process implement it, or a simulator.</summary>
internal interface IReplicaHost
{
    /// <summary>The time, for the id of a new group.</summary>
    DateTimeOffset Now { get; }

    /// <summary>The ticks of the host's timer. They advance also while the replica is too busy for <see cref="Replica.Tick"/>.</summary>
    long TimerTicks { get; }

    /// <summary>Copies a frame for a peer. It does not wait, and may lose the frame.</summary>
    void Send(string address, ReadOnlySpan<byte> frame);

    /// <summary>Starts to deliver the frames and replies so far.</summary>
    void Flush();

    /// <summary>Reports trouble that does not stop the member.</summary>
    void Warn(WetwareException trouble);

    /// <summary>Asks for a call of <see cref="Replica.Pump"/>, because background work has ended. Any thread can call it.</summary>
    void Wake();
}
