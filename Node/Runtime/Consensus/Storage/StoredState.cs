using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// The content of a stored snapshot. It can be read as long as it is not disposed of, also after the snapshot was replaced. Reports the
/// progress if loading takes long. Safe for concurrent use.
/// </summary>
internal sealed class StoredState(SnapshotReader reader, ILogger logger) : IStoredBytes
{
    private static readonly TimeSpan s_progressEvery = TimeSpan.FromSeconds(2);

    // Reads are serialized, because the reader has only one buffer.
    private readonly Lock _gate = new();
    private long _told = Stopwatch.GetTimestamp();
    private bool _isLoaded;

    public long Length => reader.Reference.Bytes;

    /// <summary>Called when the state is loaded. Later reads are not reported.</summary>
    public void EndLoad() => _isLoaded = true;

    public void Read(long position, Span<byte> destination)
    {
        Invariant.Check(position >= 0 && position + destination.Length <= Length);
        lock (_gate)
        {
            try
            {
                reader.Read(position, destination);
            }
            catch (LogException damage)
            {
                throw new IOException(damage.Message, damage);
            }
            catch (IOException failure)
            {
                throw new UncheckedReadException(failure);
            }

            if (!_isLoaded && Stopwatch.GetElapsedTime(_told) > s_progressEvery)
            {
                _told = Stopwatch.GetTimestamp();
                Log.ReadingState(logger, position >> 20, Length >> 20);
            }
        }
    }

    public bool TryReadUnverified(long position, Span<byte> destination)
    {
        lock (_gate)
        {
            return reader.TryReadUnverified(position, destination);
        }
    }

    public IStoredBytes? OpenPart(long position) => reader.OpenPart(position);

    public void Dispose()
    {
        lock (_gate)
        {
            reader.Dispose();
        }
    }
}
