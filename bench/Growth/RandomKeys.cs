using System.Security.Cryptography;
using Wetware.Bench.Brokers;

namespace Wetware.Bench.Growth;

/// <summary>
/// One caller's keys, which are scattered over the key space. Each key is derived from the caller's number and a counter, so none has to be
/// remembered.
/// </summary>
internal sealed class RandomKeys(IKeyClient client, int caller, int valueBytes)
{
    private const string Prefix = "user/";

    private readonly byte[] _value = RandomNumberGenerator.GetBytes(valueBytes);
    private int _count;

    /// <summary>Checks the number of all keys, and one value of each caller.</summary>
    public static async Task CheckAsync(IKeyClient client, RandomKeys[] callers, CancellationToken stop)
    {
        var expected = callers.Sum(static one => (long)one._count);
        if (await client.CountKeysAsync(Prefix).WaitAsync(stop) is var stored && stored != expected)
        {
            throw new InvalidDataException($"{expected} puts were acknowledged, but {stored} keys are stored");
        }

        await Task.WhenAll(callers.Where(static one => one._count > 0).Select(static one => one.GetAsync())).WaitAsync(stop);
    }

    /// <summary>A hash whose steps are invertible, so no two numbers have the same hash.</summary>
    public static ulong Scatter(ulong number)
    {
        const ulong Odd = 0x9e3779b97f4a7c15;
        var hash = number * Odd;
        return (hash ^ (hash >> 32)) * Odd;
    }

    /// <summary>Puts a new key.</summary>
    public Task PutAsync() => client.PutAsync(Prepare(_count++), _value);

    /// <summary>Reads one of this caller's keys. The caller must have put at least one.</summary>
    public async Task GetAsync()
    {
        var key = Prepare(Random.Shared.Next(_count));
        if (!(await client.GetAsync(key)).Span.SequenceEqual(_value))
        {
            throw new InvalidDataException($"{key} has a wrong value");
        }
    }

    /// <summary>Returns the key with this number, and writes the value that belongs to it into <c>_value</c>.</summary>
    private string Prepare(int number)
    {
        var hash = Scatter(((ulong)caller << 32) + (ulong)number);
        BitConverter.TryWriteBytes(_value, hash);
        return $"{Prefix}{hash:x16}";
    }
}
