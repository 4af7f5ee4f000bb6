using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>
/// No exception of the library reaches a thread on which the application cannot catch it: only the types of <c>Guard</c> start threads,
/// timers, work items and callbacks. A task needs no guard, because it keeps its exception. Nor does the timer of a token source, which
/// only runs callbacks.
/// </summary>
public class GuardTests
{
    private static readonly string[] s_guards = ["Guard", "GuardedCancellation`1", "GuardedContinuation", "IWorkItem"];

    /// <summary>These test the programs of users, and an exception in such a program must fail its test.</summary>
    private static readonly string[] s_testTools = ["Wetware.Testing", "Wetware.Linearizability"];

    private static IEnumerable<MethodBase> Library =>
        CodeGraph.Instance.Methods.Where(static method =>
            !s_testTools.Contains(method.Module.Assembly.GetName().Name)
            && CodeGraph.Outermost(method.DeclaringType!) is var type
            && !(type.Namespace == "Wetware.Core.Threading" && s_guards.Contains(type.Name))
        );

    [Fact]
    public void The_library_starts_nothing_without_a_guard()
    {
        var found = Library.SelectMany(static method => Unguarded(method, CodeGraph.Instance.UsesOf(method))).ToArray();
        Assert.True(found.Length == 0, $"Use Guard for these:\n{string.Join('\n', found)}");
    }

    [Fact]
    public void The_check_finds_each_kind()
    {
        const BindingFlags Own = BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;
        var planted = typeof(Planted).GetMethods(Own).Where(static method => !method.Name.StartsWith('<')).ToArray();
        Assert.NotEmpty(planted);
        Assert.All(planted, static method =>
        {
            var uses = IlReader
                .Tokens(method.GetMethodBody()!.GetILAsByteArray()!)
                .Where(static token => token.Kind == System.Reflection.Emit.OperandType.InlineMethod)
                .Select(token => method.Module.ResolveMember(token.Token)!);
            Assert.NotEmpty(Unguarded(method, [.. uses]));
        });
    }

    private static IEnumerable<string> Unguarded(MethodBase method, IReadOnlyCollection<MemberInfo> uses)
    {
        var name = $"{method.DeclaringType}.{method.Name}";
        if (method is MethodInfo info && info.ReturnType == typeof(void) && method.IsDefined(typeof(AsyncStateMachineAttribute)))
        {
            yield return $"{name} is async void";
        }

        if (method.Name == "Finalize" && !uses.Any(static used => used is { Name: "Run", DeclaringType.Name: "Guard" }))
        {
            yield return $"{name} is a finalizer";
        }

        if (method.Name.Split('.')[^1] == "Execute" && method.DeclaringType!.IsAssignableTo(typeof(IThreadPoolWorkItem)))
        {
            yield return $"{name} is a work item";
        }

        foreach (var used in uses.Where(used => Starts(used) && !PassesOn(method, used)))
        {
            yield return $"{name} calls {used.DeclaringType!.Name}.{used.Name}";
        }
    }

    /// <summary>Whether a member takes a callback, and runs it where nothing catches its exception.</summary>
    private static bool Starts(MemberInfo member) =>
        member is MethodBase { DeclaringType: { } type }
        && (type.FullName, member.Name) switch
        {
            ("System.Threading.Thread" or "System.Threading.Timer" or "System.Timers.Timer", ".ctor") => true,
            ("System.IO.FileSystemWatcher" or "System.Net.Sockets.SocketAsyncEventArgs" or "System.Progress`1", ".ctor") => true,
            ("System.Threading.ThreadPool", var name) => name.Contains("Queue", StringComparison.Ordinal)
                || name.Contains("RegisterWait", StringComparison.Ordinal),
            ("System.Threading.CancellationToken", "Register" or "UnsafeRegister") => true,
            ("System.Threading.SynchronizationContext", "Post") => true,
            (_, "CreateTimer") => type.IsAssignableTo(typeof(TimeProvider)),
            (_, "OnCompleted" or "UnsafeOnCompleted") => type.IsAssignableTo(typeof(INotifyCompletion)),
            _ => false,
        };

    /// <summary>Awaiters and builders of async methods only pass on the callback of their caller.</summary>
    private static bool PassesOn(MethodBase method, MemberInfo used) =>
        used.Name.EndsWith("OnCompleted", StringComparison.Ordinal) && method.Name.EndsWith("OnCompleted", StringComparison.Ordinal);

    private sealed class Planted(Action work) : IThreadPoolWorkItem
    {
        ~Planted() => work();

        public Thread NewThread() => new(work.Invoke);

        public Timer NewTimer() => new(_ => work());

        public ITimer NewClockTimer() => TimeProvider.System.CreateTimer(_ => work(), null, TimeSpan.Zero, TimeSpan.Zero);

        public bool Queue() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);

        public CancellationTokenRegistration Register(CancellationToken token) => token.Register(work);

        public void Continue(Task task) => task.GetAwaiter().OnCompleted(work);

#pragma warning disable MA0155 // It is what the check must find.
        public async void Forget() => await Task.Run(work);
#pragma warning restore MA0155

        void IThreadPoolWorkItem.Execute() => work();
    }
}
