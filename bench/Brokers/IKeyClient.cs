namespace Wetware.Bench.Brokers;

/// <summary>A client of a system that also has keys with values. Safe for concurrent use.</summary>
internal interface IKeyClient
{
    /// <summary>Sets a value, and returns when a majority of the servers has it.</summary>
    Task PutAsync(string key, ReadOnlyMemory<byte> value);

    /// <summary>Reads a value linearizably.</summary>
    Task<ReadOnlyMemory<byte>> GetAsync(string key);

    /// <summary>The number of keys that start with a prefix.</summary>
    Task<long> CountKeysAsync(string prefix);
}
