namespace Wetware.Rpc.Tests;

/// <summary>What waits for the bytes of a socket.</summary>
public enum Receiver
{
    Thread,
    Poller,
    Pool,
}
