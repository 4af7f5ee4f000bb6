namespace Wetware.Bench.Rpc.GrpcRival;

/// <summary>One connection of an RPC system. Each call checks its answer. Safe for concurrent use, except for streams.</summary>
internal interface ICaller : IAsyncDisposable
{
    ValueTask EchoAsync(byte[] data);

    /// <summary>Sends the same piece many times in one stream, and waits until the server has all.</summary>
    ValueTask StreamAsync(byte[] piece, int count);

    /// <summary>Makes three calls, of which each needs the result of the one before.</summary>
    ValueTask ChainAsync();

    protected static void Expect(bool holds)
    {
        if (!holds)
        {
            throw new InvalidDataException("the server gave a wrong answer");
        }
    }
}
