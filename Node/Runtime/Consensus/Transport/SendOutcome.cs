namespace Wetware.Host.Consensus.Transport;

/// <summary>The result of sending a batch.</summary>
internal enum SendOutcome
{
    /// <summary>The batch was sent, and the next batch can follow at once.</summary>
    Gone,

    /// <summary>The batch is in flight. An event will report whether it arrived, and the next batch must wait for that event.</summary>
    UnderWay,

    /// <summary>There is no connection to the member now.</summary>
    Lost,
}
