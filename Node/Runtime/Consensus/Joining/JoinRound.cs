using Wetware.Client.Net;
using Wetware.Core;

namespace Wetware.Host.Consensus.Joining;

/// <summary>The result of asking every known node once whether this one can become a member.</summary>
/// <param name="IsHeard">Whether a node answered.</param>
/// <param name="IsWorthWaiting">Whether a node that did not answer may do so later.</param>
/// <param name="Why">Why no node answered, or why the node that answered refuses this node; null if this node may join.</param>
internal readonly record struct JoinRound(bool IsHeard, bool IsWorthWaiting, string? Why)
{
    /// <summary>The result before any node was asked.</summary>
    public static JoinRound Empty => new(false, false, "there is no node to ask");

    /// <summary>Whether a node answered but refuses this one.</summary>
    public bool IsRefused => IsHeard && Why is not null;

    /// <summary>Whether nodes answered, but none of them knows a leader.</summary>
    public bool IsUnled { get; init; }

    /// <summary>Whether an address was answered by a different peer than the one that it names.</summary>
    public bool HasMetOther { get; init; }

    /// <summary>Whether the last answer has said that an operator removed this node.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>Returns this result, updated with the answer of one more node.</summary>
    /// <param name="why">Why this node cannot join; null if it can.</param>
    /// <param name="isRemoved">Whether that is because an operator removed it.</param>
    public JoinRound Heard(string? why, bool isRemoved) => this with { IsHeard = true, Why = why, IsRemoved = isRemoved };

    /// <summary>Returns this result, updated with the failure to reach one more node.</summary>
    public JoinRound Failed(WetwareException failure) =>
        this with
        {
            IsWorthWaiting = IsWorthWaiting || failure is UnansweredException,
            HasMetOther = HasMetOther || failure is OtherPeerException,
            Why = IsHeard ? Why : failure.Message,
        };
}
