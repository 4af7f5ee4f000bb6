using System.Runtime.CompilerServices;
using System.Text;
using Wetware.Protocol.Machines;
using Wetware.Queue;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>Identifies the build of an application's state machine, and disposes of its instances.</summary>
internal static class MachineInstance
{
    /// <summary>A hash that changes with the code of the machine's class and of its command types.</summary>
    public static ulong BuildOf(IReplicatedMachine machine)
    {
        var text = new StringBuilder();
        for (var type = machine.GetType(); type is not null; type = type.BaseType)
        {
            // Types of the .NET runtime are left out, so that a patch of the runtime does not count as a new build.
            foreach (var part in type.GenericTypeArguments.Append(type).Where(static one => one.Assembly != typeof(object).Assembly))
            {
                text.Append(part.Name).Append(RuntimeFeature.IsDynamicCodeSupported ? part.Module.ModuleVersionId : Guid.Empty);
            }
        }

        return StateHash.Of(Encoding.UTF8.GetBytes(text.ToString()));
    }

    /// <summary>
    /// Disposes of an instance if it is disposable, and blocks until that is done. Returns the exception of the disposal, if any.
    /// </summary>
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
