using Wetware.Core.Files;
using Wetware.Raft.Log;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>The stream to which a machine saves its state. The machine may dispose it.</summary>
internal sealed class SnapshotOutput(SnapshotWriter writer) : SequentialStream(FileAccess.Write)
{
    private volatile bool _isCanceled;

    /// <summary>The failure of the disk, if any. The snapshot is then incomplete, even if the machine has caught the exception.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Makes the next write fail. Any thread can call it.</summary>
    public void Cancel() => _isCanceled = true;

    public override void WriteByte(byte value) => Write(new ReadOnlySpan<byte>(in value));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        try
        {
            if (_isCanceled)
            {
                throw new IOException("the member stops");
            }

            writer.Write(buffer);
        }
        catch (Exception failure) when (failure is IOException or LogException)
        {
            Failure ??= failure;
            throw;
        }
    }
}
