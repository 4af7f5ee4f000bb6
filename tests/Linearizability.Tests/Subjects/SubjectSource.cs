namespace Wetware.Linearizability.Tests.Subjects;

/// <summary>Writes the C# of a subject and of its test.</summary>
internal sealed class SubjectSource(Subject subject, bool isPlanted)
{
    /// <summary>What all subjects of one assembly share.</summary>
    public const string Prelude = """
        using System;
        using System.Collections.Concurrent;
        using System.Collections.Generic;
        using System.Linq;
        using System.Runtime.CompilerServices;
        using System.Threading;
        using System.Threading.Tasks;
        using Wetware.Linearizability;

        public sealed class Cell { public int Value; }
        public sealed class Entity { public int Value { get; set; } }
        public sealed class Stamped { public Guid Id { get; } = Guid.NewGuid(); public DateTime At { get; } = DateTime.UtcNow; public int Value { get; set; } }
        public sealed class Sealed(int value) { public int GetValue() => value; }
        public sealed record Receipt(int Value, Cell Customer);
        public sealed class Promise<T>(Task<T> task) { public TaskAwaiter<T> GetAwaiter() => task.GetAwaiter(); }
        public sealed record Future<T>(Task<T> Task);
        public static class Later
        {
            public static TaskAwaiter<T> GetAwaiter<T>(this Future<T> future) => future.Task.GetAwaiter();
            public static async Task<T> Run<T>(Func<T> call) { await Task.Yield(); return call(); }
            public static async ValueTask<T> RunValue<T>(Func<T> call) { await Task.Yield(); return call(); }
            public static async IAsyncEnumerable<T> Stream<T>(Func<T> call) { await Task.Yield(); yield return call(); }
        }

        """;

    public string Name => $"{(isPlanted ? "Racy" : "Correct")}{subject.Number}";

    private Fault? Fault => isPlanted ? subject.Fault : null;

    private string Cell =>
        subject.Storage switch
        {
            Storage.Field => "(key == 0 ? ref _first : ref _second)",
            Storage.Entity => "_cells[key].Value",
            _ => "_cells[key]",
        };

    private string Fields =>
        subject.Storage switch
        {
            Storage.Field => "int _first, _second;",
            Storage.Array => "readonly int[] _cells = new int[2];",
            Storage.Entity => "readonly Cell[] _cells = [new(), new()];",
            _ => $"readonly {subject.Storage}<int, int> _cells = new() {{ [0] = 0, [1] = 0 }};",
        }
        + subject.Guard switch
        {
            Guard.Monitor => " readonly object _gate = new();",
            Guard.Lock => " readonly Lock _gate = new();",
            Guard.Semaphore => " readonly SemaphoreSlim _gate = new(1);",
            Guard.ReaderWriterLock => " readonly ReaderWriterLockSlim _gate = new();",
            Guard.SpinLock => " SpinLock _gate = new(false);",
            _ => "",
        };

    private string Next =>
        subject.Update switch
        {
            Update.Increment => "old + 1",
            Update.Add => "old + step",
            Update.Bounded => $"Math.Min(old + 1, {subject.Limit})",
            Update.Wrap => "(old + 1) % 5",
            _ => "((old * 7) + step) % 100",
        };

    private string Shown =>
        subject.Show switch
        {
            Show.Value => "value",
            Show.Entity => "new Entity { Value = value }",
            Show.StampedEntity => "new Stamped { Value = value }",
            Show.EntityWithMethod => "new Sealed(value)",
            Show.LiveEntity => "_cells[key]",
            Show.Record => "new Receipt(value, null)",
            Show.RecordWithLivePart => "new Receipt(value, _customer)",
            Show.List => "new List<int> { 1, value }",
            Show.Dictionary => "new Dictionary<string, int[]> { [\"a\"] = [value] }",
            Show.LazyQuery => "Enumerable.Range(0, 2).Select(at => at + value)",
            Show.LiveCollection => "_cells",
            Show.Exception => "(value % 3) switch { 0 => 0, 1 => throw new InvalidOperationException(), _ => throw new FormatException() }",
            Show.Version => "new Version(1, value)",
            Show.HttpResponse => "new System.Net.Http.HttpResponseMessage { Content = new System.Net.Http.StringContent($\"{value}\") }",
            Show.MemoryStream => "new System.IO.MemoryStream(BitConverter.GetBytes(value))",
            Show.ClaimsIdentity => "new System.Security.Claims.ClaimsIdentity([new(\"value\", $\"{value}\")])",
            _ => "new System.Text.Json.Nodes.JsonObject { [\"value\"] = value }",
        };

    /// <summary>The statements that set <c>old</c> and <c>next</c>, and change the cell.</summary>
    private string Change
    {
        get
        {
            var (read, write) = ($"old = {Cell};", $"next = {Next}; Thread.SpinWait(10); {Cell} = next;");
            return (Fault, subject.Guard) switch
            {
                (Subjects.Fault.DropLock, _) => $"{read} {write}",
                (Subjects.Fault.ReadBefore, _) => $"{read} {Locked(write)}",
                (Subjects.Fault.SplitAtomic, _) when subject.HasLock => $"{Locked(read)} {Locked(write)}",
                (Subjects.Fault.SplitAtomic, _) => $"{Load("old")} next = {Next}; Thread.SpinWait(10); Volatile.Write(ref {Cell}, next);",
                (_, Guard.CompareAndSwap) =>
                    $"do {{ {Load("old")} next = {Next}; }} while (Interlocked.CompareExchange(ref {Cell}, next, old) != old);",
                (_, Guard.InterlockedAdd) => $"old = 0; step = {Next}; next = Interlocked.Add(ref {Cell}, step); old = next - step;",
                _ => Locked($"{read} {write}"),
            };
        }
    }

    /// <summary>Each call tells the <see cref="Witness"/> its number, through functions that the checker does not rewrite.</summary>
    public string Write() =>
        $$"""
            public sealed class {{Name}}(string witness)
            {
                readonly object _log = ((Func<object, object>)AppContext.GetData("{{Witness.BeginKey}}"))(AppContext.GetData(witness));
                readonly Action<object, bool, int, int, int> _note = (Action<object, bool, int, int, int>)AppContext.GetData("{{Witness.NoteKey}}");
                readonly Cell _customer = new();
                {{Fields}}

                public object Update(int argument)
                {
                    int key = argument % 4 == 3 ? 1 : 0, step = 1 + Math.Abs(argument % 3), old, next;
                    var given = step;
                    {{Change}}
                    {{(Fault == Subjects.Fault.ReadAfter ? $"Thread.SpinWait(10); {Load("next")}" : "")}}
                    {{(subject.Show == Show.RecordWithLivePart ? "Interlocked.Increment(ref _customer.Value);" : "")}}
                    var value = {{(subject.Answer == Answer.Old ? "old" : "next")}};
                    _note(_log, true, key, given, value);
                    return {{(subject.Answer == Answer.None ? "null" : Shown)}};
                }

                public object Read(int argument)
                {
                    int key = argument % 4 == 3 ? 1 : 0, value;
                    {{Load("value")}}
                    _note(_log, false, key, 0, value);
                    return {{Shown}};
                }

                public static object Run(string witness, object options)
                {
                    var test = Linearizable
                        .Of(() => new {{Name}}(witness))
                        .Operation(({{Name}} one, int argument) => {{Awaitable("one.Update(argument)")}})
                        .Operation(({{Name}} one, int argument) => {{Awaitable("one.Read(argument)")}});
                    return {{Start}};
                }
            }

            """;

    private string Start =>
        subject.Entry switch
        {
            Entry.Explore => "test.Explore((ExploreOptions)options)",
            Entry.Property => "test.ToProperty((ExploreOptions)options)",
            _ => "test.Fuzz((FuzzOptions)options)",
        };

    private string Awaitable(string call) =>
        subject.Wait switch
        {
            Wait.None => call,
            Wait.Task => $"Later.Run(() => {call})",
            Wait.ValueTask => $"Later.RunValue(() => {call})",
            Wait.ConfiguredTask => $"Later.Run(() => {call}).ConfigureAwait(false)",
            Wait.ConfiguredValueTask => $"Later.RunValue(() => {call}).ConfigureAwait(false)",
            Wait.NestedTask => $"Task.FromResult(Later.Run(() => {call}))",
            Wait.OwnAwaitable => $"new Promise<object>(Later.Run(() => {call}))",
            Wait.ExtensionAwaitable => $"new Future<object>(Later.Run(() => {call}))",

            // Not from a task: F# wraps its exceptions, which would make them all one result.
            Wait.FSharpAsync =>
                $"Microsoft.FSharp.Core.ExtraTopLevelOperators.DefaultAsyncBuilder.Delay(Microsoft.FSharp.Core.FuncConvert.FromFunc(() => Microsoft.FSharp.Core.ExtraTopLevelOperators.DefaultAsyncBuilder.Return({call})))",
            _ => $"Later.Stream(() => {call})",
        };

    private string Load(string variable) =>
        subject.HasLock ? Locked($"{variable} = {Cell};", "Read") : $"{variable} = Volatile.Read(ref {Cell});";

    private string Locked(string body, string mode = "Write") =>
        subject.Guard switch
        {
            Guard.Semaphore => $"_gate.Wait(); try {{ {body} }} finally {{ _gate.Release(); }}",
            Guard.ReaderWriterLock => $"_gate.Enter{mode}Lock(); try {{ {body} }} finally {{ _gate.Exit{mode}Lock(); }}",
            Guard.SpinLock => $"{{ var isTaken = false; _gate.Enter(ref isTaken); try {{ {body} }} finally {{ _gate.Exit(); }} }}",
            _ => $"lock (_gate) {{ {body} }}",
        };
}
