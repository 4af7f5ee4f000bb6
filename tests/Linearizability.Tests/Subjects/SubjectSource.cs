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
        public sealed class Job<T> { public T Result; public int IsDone; }
        public sealed class Pair(int first, int second) { public Cursor GetEnumerator() => new([first, second]); }
        public sealed class Packed(int value) { internal Cursor Unpack() => new([value]); }
        public struct Cursor(int[] items) { int _taken; public int Current => items[_taken - 1]; public bool MoveNext() => ++_taken <= items.Length; }
        public sealed class Feed<T>(Func<T> call)
        {
            bool _hasEnded;
            public T Current { get; private set; }
            public Feed<T> GetAsyncEnumerator() => this;
            public async Task<bool> MoveNextAsync() { await Task.Yield(); if (_hasEnded) return false; Current = call(); return _hasEnded = true; }
        }
        public static class Later
        {
            public static Cursor GetEnumerator(this Packed packed) => packed.Unpack();
            public static async Task<T> HandOver<T>(Func<T> call)
            {
                var job = new Job<T> { IsDone = 0 };
                await Task.Run(() => { job.Result = call(); job.IsDone = 1; });
                return job.IsDone == 1 ? job.Result : default;
            }
            public static TaskAwaiter<T> GetAwaiter<T>(this Future<T> future) => future.Task.GetAwaiter();
            public static async Task<T> Run<T>(Func<T> call) { await Task.Yield(); return call(); }
            public static async ValueTask<T> RunValue<T>(Func<T> call) { await Task.Yield(); return call(); }
            public static async IAsyncEnumerable<T> Stream<T>(Func<T> call) { await Task.Yield(); yield return call(); }
        }

        """;

    public string Name => $"{(isPlanted ? "Racy" : "Correct")}{subject.Number}";

    private Fault? Fault => isPlanted ? subject.Fault : null;

    private bool HasJournal => subject.Fault == Subjects.Fault.UnsafeCopy;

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
            Show.PatternSequence => "new Pair(1, value)",
            Show.ExtensionSequence => "new Packed(value)",
            Show.RandomKeys => "new Dictionary<Guid, int> { [Guid.NewGuid()] = value, [Guid.NewGuid()] = -1 }",
            Show.RandomOrder => "new[] { (Id: Guid.NewGuid(), value), (Id: Guid.NewGuid(), -1) }.OrderBy(item => item.Id).ToList()",
            _ => "new System.Text.Json.Nodes.JsonObject { [\"value\"] = value }",
        };

    /// <summary>What a cell must hold after <c>count</c> updates whose steps add up to <c>sum</c>.</summary>
    private string Expected =>
        subject.Update switch
        {
            Update.Add => "sum",
            Update.Bounded => $"Math.Min(count, {subject.Limit})",
            Update.Wrap => "count % 5",
            _ => "count",
        };

    /// <summary>What follows the update in the test: the read, or the invariant.</summary>
    private string Observer =>
        subject.Check switch
        {
            Check.None => $".Operation(({Name} one, int argument) => {Awaitable("one.Read(argument)")})",
            Check.Bool => ".Invariant(one => one.Holds())",
            Check.Property => ".Invariant(one => FsCheck.Fluent.Prop.ToProperty(one.Holds()))",
            Check.Exception => ".Invariant(one => { if (!one.Holds()) throw new FormatException(); })",
            _ => ".Invariant(one => Later.Run(one.Holds))",
        };

    /// <summary>The statement that copies the journal. A copy that throws tells the witness a value that no cell has.</summary>
    private string Copying
    {
        get
        {
            var source = isPlanted ? "_journal" : "_journal.ToArray()";
            var copy = subject.Copy switch
            {
                Copy.ToList => $"_ = {source}.ToList();",
                Copy.OrderBy => $"_ = {source}.OrderBy(pair => pair.Key).ToArray();",
                Copy.Constructor => $"_ = new List<KeyValuePair<int, int>>({source});",
                Copy.AddRange => $"new List<KeyValuePair<int, int>>(1).AddRange({source});",
                _ => $"List<KeyValuePair<int, int>> copy = [.. {source}];",
            };
            return $"try {{ {copy} }} catch (ArgumentException) {{ _note(_log, false, key, 0, -1); throw; }}";
        }
    }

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
                readonly ConcurrentDictionary<int, int> _journal = new();
                readonly int[] _counts = new int[2], _sums = new int[2];
                int _entries;
                {{Fields}}

                public object Update(int argument)
                {
                    int key = argument % 4 == 3 ? 1 : 0, step = 1 + Math.Abs(argument % 3), old, next;
                    var given = step;
                    {{(HasJournal ? "_journal.TryAdd(Interlocked.Increment(ref _entries), 0);" : "")}}
                    {{(
                subject.Check == Check.None ? "" : "Interlocked.Increment(ref _counts[key]); Interlocked.Add(ref _sums[key], step);"
            )}}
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
                    {{(HasJournal ? Copying : "")}}
                    {{Load("value")}}
                    _note(_log, false, key, 0, value);
                    return {{Shown}};
                }

                public bool Holds() => Holds(0) & Holds(1);

                bool Holds(int key)
                {
                    int count = _counts[key], sum = _sums[key], value;
                    {{Load("value")}}
                    _note(_log, false, key, 0, value);
                    return value == {{Expected}};
                }

                public static object Run(string witness, object options)
                {
                    var test = Linearizable
                        .Of(() => new {{Name}}(witness))
                        .Operation(({{Name}} one, int argument) => {{Awaitable("one.Update(argument)")}})
                        {{Observer}};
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
            Wait.Stream => $"Later.Stream(() => {call})",
            Wait.ConfiguredStream => $"Later.Stream(() => {call}).ConfigureAwait(false)",
            Wait.PatternStream => $"new Feed<object>(() => {call})",
            _ => $"Later.HandOver(() => {call})",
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
