using System.Reflection;
using Wetware.Client;
using Wetware.Linearizability.Weaving;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>
/// Hooks that give each simulated process its own entry assembly, and record the locks and leases that it takes. The hooked methods still
/// run, and keep their results.
/// </summary>
internal static class ApplicationHooks
{
    /// <summary>
    /// Gives each simulated process its own entry assembly, from which a web application takes its name and its controllers.
    /// </summary>
    [Hook("Assembly::GetEntryAssembly()")]
    public static void ShowEntryAssembly() => Assembly.SetEntryAssembly(OsProcess.Current.EntryAssembly ?? Kernel.Current.Scenario);

    [Hook($"{nameof(LockHandle)}::.ctor(*)")]
    public static void NoteLock(object _, object __, object keeper) => Note(LeaseKind.Lock, ((TicketKeeper)keeper).Ticket.Lease.TimeToLive);

    /// <summary>
    /// Records the renewal of a lock's lease as if the calling process had taken the lock, because the process that renews it need not be
    /// the one that acquired it. The lease's length is assumed to be that of the longest lock lease seen in the run.
    /// </summary>
    [Hook($"{nameof(LockClient)}::{nameof(LockClient.RenewAsync)}(*)")]
    public static void NoteRenewal()
    {
        if (Kernel.Current.Runtime.Leases.Latest.LastOrDefault(static one => one.Kind == LeaseKind.Lock) is { } longest)
        {
            Note(LeaseKind.Lock, longest.Length);
        }
    }

    [Hook($"{nameof(KeyClient)}::{nameof(KeyClient.PutAsync)}(*)")]
    public static void NoteKey(object _, object __, object? ___, object options) => Note(LeaseKind.Key, ((PutOptions)options).TimeToLive);

    [Hook($"{nameof(QueueTransaction)}::{nameof(QueueTransaction.Put)}(*)")]
    public static void NoteKeyOfTransaction(object _, object __, object? ___, object timeToLive) =>
        Note(LeaseKind.Key, (TimeSpan)timeToLive);

    [Hook($"{nameof(ConsumeOptions)}::get_{nameof(ConsumeOptions.Visibility)}()")]
    public static void NoteVisibility(object options) => OsProcess.Current.Visibility = ((ConsumeOptions)options).Visibility;

    [Hook($"{nameof(Lease)}::get_{nameof(Lease.Payload)}()")]
    public static void NoteMessage() => Note(LeaseKind.Message, OsProcess.Current.Visibility ?? TimeSpan.Zero);

    [Hook(Hook.DiscardedTask)]
    public static void NoteDiscarded(object? task, object place)
    {
        if (task is Task { IsCompletedSuccessfully: false } open)
        {
            Kernel.Current.Runtime.Discarded.Add(open, (string)place);
        }
    }

    [Hook(Hook.AttemptFailed)]
    public static void NoteFailedAttempt(object? caught, object? earlier) =>
        Kernel.Current.Runtime.Assertions.OnAttemptFailed(caught, earlier);

    [Hook(Hook.AttemptPassed)]
    public static void NotePassedAttempt(object? last) => Kernel.Current.Runtime.Assertions.OnAttemptPassed(last);

    /// <summary>Each node and each client has a session.</summary>
    [Hook($"{nameof(WetwareSession)}::.ctor(*)")]
    public static void NoteSession() => OsProcess.Current.Computer.UsesWetware = true;

    [Hook(Hook.ConstructorBegins)]
    public static void BeginConstructor(object handle) => Watch(handle, static (statics, type) => statics.BeginConstructor(type));

    [Hook(Hook.ConstructorEnds)]
    public static void EndConstructor(object handle) => Watch(handle, static (statics, type) => statics.EndConstructor(type));

    /// <summary>
    /// Reports the start or end of a static constructor to the tracker that resets static fields between runs. The report runs with hooks
    /// on, because reading static fields assigns hash codes and can run other static constructors. It uses separate hash code counters: a
    /// constructor runs only once in the real process, which executes many runs, so it would otherwise shift the hash codes of just that
    /// run.
    /// </summary>
    private static void Watch(object handle, Action<StaticFields, Type> note)
    {
        var kernel = Kernel.Current;
        if (kernel.Statics is not { } statics)
        {
            return;
        }

        var hashed = kernel.Runtime.Hashed;
        kernel.Runtime.Hashed = [];
        try
        {
            kernel.Simulate(() => note(statics, Type.GetTypeFromHandle((RuntimeTypeHandle)handle)!));
        }
        finally
        {
            kernel.Runtime.Hashed = hashed;
        }
    }

    private static void Note(LeaseKind kind, TimeSpan length)
    {
        OsProcess.Current.Computer.UsesWetware = true;
        if (length > TimeSpan.Zero)
        {
            Kernel.Current.Runtime.Leases.Note(new(kind, length, OsProcess.Current));
        }
    }
}
