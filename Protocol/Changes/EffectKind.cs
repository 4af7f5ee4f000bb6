namespace Wetware.Protocol.Changes;

/// <summary>What an <see cref="Effect"/> reports. The numbers are sent to clients. Later releases add kinds.</summary>
public enum EffectKind
{
    /// <summary>Something could not be checked, or a node of a later release reports a kind that this release does not know.</summary>
    Unchecked = 0,

    /// <summary>Clients, or the holders of certain cryptographic keys, gain an access right.</summary>
    RightGained = 1,

    /// <summary>Clients, nodes, or the holders of certain cryptographic keys lose an access right.</summary>
    RightLost = 2,

    /// <summary>A group loses its majority, or tolerates fewer failures.</summary>
    QuorumAtRisk = 3,

    /// <summary>Data is lost or becomes unavailable.</summary>
    DataLost = 4,

    /// <summary>A detached program (a WebAssembly program that the cluster keeps running) stops or restarts.</summary>
    ProgramStopped = 5,

    /// <summary>Something still depends on a cryptographic key that is revoked or replaced.</summary>
    Dependent = 6,

    /// <summary>A vote, a replica, a program or a blob moves to another node.</summary>
    Moved = 7,

    /// <summary>Draining a member cannot move something off it.</summary>
    NotMoved = 8,
}
