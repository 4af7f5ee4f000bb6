using System.Reflection;
using Wetware.Client;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>Gives each process its own application, and notes the locks and leases that it takes. No result is replaced.</summary>
internal static class ApplicationHooks
{
    /// <summary>A web application finds its name and its controllers there.</summary>
    [Hook("Assembly::GetEntryAssembly()")]
    public static void ShowEntryAssembly() => Assembly.SetEntryAssembly(OsProcess.Current.EntryAssembly ?? Kernel.Current.Scenario);

    [Hook($"{nameof(LockHandle)}::.ctor(*)")]
    public static void NoteLock(object handle) => Note(() => ((LockHandle)handle).Lease.TimeToLive);

    [Hook($"{nameof(ConsumeOptions)}::get_{nameof(ConsumeOptions.Visibility)}()")]
    public static void NoteVisibility(object options) => OsProcess.Current.Visibility = ((ConsumeOptions)options).Visibility;

    [Hook($"{nameof(Lease)}::get_{nameof(Lease.Payload)}()")]
    public static void NoteMessage()
    {
        if (OsProcess.Current.Visibility is { } visibility)
        {
            Note(() => visibility);
        }
    }

    private static void Note(Func<TimeSpan> length)
    {
        var kernel = Kernel.Current;
        OsProcess.Current.Lease = new(kernel.Now, length);
        kernel.Runtime.OnLease?.Invoke(OsProcess.Current);
    }
}
