namespace Wetware.Raft.Log;

/// <summary>
/// Whether the log's disk has failed. The first failure is final: afterwards, the state of all data that had not been synced is unknown.
/// </summary>
internal sealed class DiskHealth(IFileSystem files)
{
    private Exception? _failure;

    public bool HasFailed => _failure is not null;

    /// <summary>Records a failure of the disk, which stops the log for good.</summary>
    /// <returns>The exception that the caller must throw. It names the first failure.</returns>
    public LogFailedException Fail(Exception failure)
    {
        _failure ??= failure;
        return Stopped();
    }

    /// <summary>Throws if the disk has failed.</summary>
    /// <exception cref="LogFailedException">The disk has failed.</exception>
    public void ThrowIfFailed()
    {
        if (_failure is not null)
        {
            throw Stopped();
        }
    }

    /// <summary>Fails the log if the file name no longer refers to the file that the log has open.</summary>
    /// <exception cref="LogFailedException">The file was deleted, moved or replaced.</exception>
    public void RequireLinked(string name, IFile? file)
    {
        if (!files.IsLinked(name, file))
        {
            throw Fail(new LogRemovedException($"its file {name} was deleted, moved or replaced"));
        }
    }

    private LogFailedException Stopped() =>
        new(
            $"the log in {files.Name} has stopped because "
                + (_failure is LogRemovedException ? _failure.Message : $"the disk failed ({_failure!.Message})"),
            _failure
        );
}
