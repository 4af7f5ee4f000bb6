using Wetware.Protocol.Machines;

namespace Wetware.Host.Machines;

/// <summary>The end of an instance of the application's class.</summary>
internal static class MachineInstance
{
    /// <summary>Disposes of it if it is disposable, and blocks until then. Returns what that has thrown, if anything.</summary>
    public static Exception? Dispose(IReplicatedMachine? machine)
    {
        try
        {
            if (machine is IDisposable disposable)
            {
                disposable.Dispose();
            }
            else if (machine is IAsyncDisposable asynchronous)
            {
                asynchronous.DisposeAsync().AsTask().GetAwaiter().GetResult();
            }

            return null;
        }
        catch (Exception failure)
        {
            return failure;
        }
    }
}
