namespace Wetware.Membership.Gossip.Pex;

/// <summary>
/// The sizes and times of the peer-sampling service. Each node keeps a random sample of peers' records, and regularly exchanges some with
/// another node. All members of a cluster should use the same values. Times are in milliseconds.
/// </summary>
internal sealed record PexOptions
{
    /// <summary>The default values.</summary>
    public static PexOptions Default { get; } = new();

    /// <summary>The size of the sample: how many records a node keeps.</summary>
    public int View { get; init; } = 32;

    /// <summary>
    /// How many records a node sends in an exchange, besides its own. If the received records overfill the sample, the sent ones are the
    /// first to be removed, so they are swapped rather than copied.
    /// </summary>
    public int Swap { get; init; } = 10;

    /// <summary>
    /// This many of the oldest records are protected from removal, so that unreachable peers stay known. They are sent only if there are
    /// too few others.
    /// </summary>
    public int Protect { get; init; } = 5;

    /// <summary>The probability that an exchange which overfills the sample removes the oldest record although it is protected.</summary>
    public double Decay { get; init; } = 0.005;

    /// <summary>The longest interval between exchanges. Each interval is random, between half of this and all of it.</summary>
    public int IntervalMs { get; init; } = 20_000;

    /// <summary>How long the node waits for an answer.</summary>
    public int TimeoutMs { get; init; } = 2_000;

    /// <summary>The interval at which an unanswered request is repeated, until the timeout.</summary>
    public int RepeatMs { get; init; } = 500;

    /// <summary>The interval at which a node that knows no other member contacts some of the peers that it remembers.</summary>
    public int AloneMs { get; init; } = 1_000;

    /// <summary>How many remembered peers a node that knows no other member contacts in each <c>AloneMs</c> interval.</summary>
    public int AloneCalls { get; init; } = 4;

    /// <summary>The most records in one exchange: half a sample.</summary>
    public int ExchangeMax => View / 2;

    /// <summary>Checks the values.</summary>
    /// <exception cref="MembershipException">A value is out of range, or two values contradict each other.</exception>
    public void Validate()
    {
        Require(View is >= 4 and <= 256, "View must be from 4 to 256");
        Require(Swap >= 0 && Swap < ExchangeMax, "Swap must be less than half of View");
        Require(Protect >= 0 && Protect < View, "Protect must be less than View");
        Require(Decay is >= 0 and < 1, "Decay must be a probability below 1");
        Require(RepeatMs > 0 && TimeoutMs >= RepeatMs && IntervalMs >= 8 * TimeoutMs, "RepeatMs <= TimeoutMs <= IntervalMs / 8 must hold");
        Require(AloneMs > 0 && AloneCalls > 0, "AloneMs and AloneCalls must be positive");
    }

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new MembershipException("peer exchange: " + message);
        }
    }
}
