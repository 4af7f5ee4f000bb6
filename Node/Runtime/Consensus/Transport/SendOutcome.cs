namespace Wetware.Host.Consensus.Transport;

/// <summary>The result of sending a batch.</summary>
internal enum SendOutcome
{
    /// <summary>It was sent, and the next one can follow.</summary>
    Gone,

    /// <summary>It was sent. An event will report whether it arrived, and when the next one can follow.</summary>
    UnderWay,

    /// <summary>There is no connection to the member now.</summary>
    Lost,
}
