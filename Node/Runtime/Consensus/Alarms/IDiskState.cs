using Wetware.Protocol.Health;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Alarms;

/// <summary>Whether the disk of the log can be written.</summary>
internal interface IDiskState
{
    /// <summary>Whether there is disk space for more commands. Safe for concurrent use.</summary>
    LogSpace Space { get; }

    /// <summary>Why commands cannot be written to the disk now. Safe for concurrent use.</summary>
    DiskFault Trouble => DiskFault.None;

    /// <summary>The bytes that the log can still write to its reserved space when the disk is full.</summary>
    long ReserveBytes => 0;

    /// <summary>Whether the disk is so nearly full that its space is planned at each tick.</summary>
    bool IsTight => false;

    /// <inheritdoc cref="SpacePlan.SurplusBytes"/>
    long SurplusBytes => long.MaxValue;

    /// <summary>The free space that would end the disk alarm. Safe for concurrent use.</summary>
    long LackingBytes => 0;

    /// <summary>Whether the disk has too few free inodes. Safe for concurrent use.</summary>
    bool LacksFiles => false;

    /// <summary>How much of the room for data is used. Another thread may see the figures of two consecutive looks.</summary>
    LimitUse Use => default;

    /// <inheritdoc cref="LogRoom.IsCramped"/>
    bool IsCramped => false;

    /// <summary>Whether a snapshot is about to shorten the log, or has just done so.</summary>
    bool IsMakingRoom => false;

    /// <summary>The free bytes on the disk. Safe for concurrent use.</summary>
    long FreeBytes => long.MaxValue;
}
