using System.Text.Json;

namespace Wetware.Wasm.Tests.Spec;

/// <summary>Runs the commands of one file of the suite, in one store.</summary>
internal sealed class SpecScript : IDisposable
{
    private readonly string _name;
    private readonly JsonDocument _document;
    private readonly Store _store = new(new StoreOptions { InstancesMax = 100_000 });
    private readonly Imports _imports = new();
    private readonly Dictionary<string, IInstance?> _named = [];
    private readonly CompileOptions _options;
    private readonly IEngine _engine;

    // For engines other than the managed one: instances whose state may be wrong, because the engine interface cannot express a link or a
    // reference that would have changed them.
    private readonly HashSet<IInstance> _linked = [];
    private IInstance? _current;

    public SpecScript(string name, IEngine engine, CompileOptions options)
    {
        (_name, _engine) = (name, engine);
        _options = options;
        _document = JsonDocument.Parse(SpecArchive.Bytes(name, name + ".json"));
        _imports
            .Function("spectest", "print", () => { })
            .Function("spectest", "print_i32", (int a) => { })
            .Function("spectest", "print_i64", (long a) => { })
            .Function("spectest", "print_f32", (float a) => { })
            .Function("spectest", "print_f64", (double a) => { })
            .Function("spectest", "print_i32_f32", (int a, float b) => { })
            .Function("spectest", "print_f64_f64", (double a, double b) => { })
            .Global("spectest", "global_i32", new Global(new GlobalType(ValType.I32, false), Value.From(666)))
            .Global("spectest", "global_i64", new Global(new GlobalType(ValType.I64, false), Value.From(666L)))
            .Global("spectest", "global_f32", new Global(new GlobalType(ValType.F32, false), Value.From(666.6f)))
            .Global("spectest", "global_f64", new Global(new GlobalType(ValType.F64, false), Value.From(666.6)))
            .Table("spectest", "table", new Table(new TableType(ValType.FuncRef, new SizeRange(10, 20))))
            .Memory("spectest", "memory", new Memory(new SizeRange(1, 2)));
    }

    public int Passed { get; private set; }

    /// <summary>Commands that need a text parser, or more than the interface of engines.</summary>
    public int Skipped { get; private set; }

    public List<string> Failures { get; } = [];

    private bool IsManaged => _engine is ManagedEngine;

    public void Run()
    {
        foreach (var command in _document.RootElement.GetProperty("commands").EnumerateArray())
        {
            if (command.TryGetProperty("module_type", out var kind) && kind.GetString() == "text")
            {
                Skipped++;
                continue;
            }

            string? failure;
            try
            {
                failure = Execute(command);
            }
            catch (NotSupportedException) when (!IsManaged)
            {
                Skipped++;
                continue;
            }
            catch (Exception unexpected) when (unexpected is not OutOfMemoryException)
            {
                failure = unexpected.ToString();
            }

            if (failure is null)
            {
                Passed++;
            }
            else
            {
                Failures.Add(
                    $"{_name}.wast:{command.GetProperty("line").GetInt32()}: {command.GetProperty("type").GetString()}: {failure}"
                );
            }
        }
    }

    public void Dispose()
    {
        _document.Dispose();
        _store.Dispose();
    }

    /// <summary>Only the managed engine reports the suite's exact error messages and kinds of failure.</summary>
    private string? Expect<T>(Action action, Func<T, bool>? holds = null)
        where T : Exception
    {
        try
        {
            action();
            return $"no {typeof(T).Name}";
        }
        catch (T expected)
        {
            return holds is null || !IsManaged || holds(expected) ? null : $"wrong: {expected.Message}";
        }
    }

    private string? Execute(JsonElement command)
    {
        var text = command.TryGetProperty("text", out var given) ? given.GetString()! : string.Empty;
        switch (command.GetProperty("type").GetString())
        {
            case "module":
                _current = null;
                _current = Instantiate(command);
                if (command.TryGetProperty("name", out var name))
                {
                    _named[name.GetString()!] = _current;
                }

                return null;
            case "register" when !IsManaged:
                _linked.Add(Target(command, "name"));
                throw new NotSupportedException();
            case "register":
                _imports.Instance(command.GetProperty("as").GetString()!, (Instance)Target(command, "name"));
                return null;
            case "action":
                Act(command);
                return null;
            case "assert_return":
                return Compare(command, Act(command));
            case "assert_trap":
                return Expect<TrapException>(
                    () => Act(command),
                    trap =>
                        trap.Message.Contains(text, StringComparison.Ordinal)
                        || text.StartsWith("uninitialized element", StringComparison.Ordinal)
                );
            case "assert_exception":
                return Expect<TrapException>(() => Act(command), static trap => trap.Thrown is not null);
            case "assert_exhaustion":
                return Expect<TrapException>(() => Act(command), static trap => trap.Kind == TrapKind.CallStackExhausted);
            case "assert_invalid":
                return Expect<ModuleException>(() => Compile(command), static refusal => refusal.Fault == ModuleFault.Invalid);
            case "assert_malformed":
                return Expect<ModuleException>(() => Compile(command), static refusal => refusal.Fault != ModuleFault.Invalid);
            case "assert_unlinkable":
                return Expect<LinkException>(
                    () => Instantiate(command),
                    refusal => refusal.Message.StartsWith(text, StringComparison.Ordinal)
                );
            case "assert_uninstantiable":
                return Expect<TrapException>(() => Instantiate(command), trap => trap.Message.Contains(text, StringComparison.Ordinal));
            case var other:
                return $"unknown command {other}";
        }
    }

    private IModule Compile(JsonElement command) =>
        _engine.Compile(SpecArchive.Bytes(_name, command.GetProperty("filename").GetString()!), _options);

    private IInstance Instantiate(JsonElement command) =>
        Compile(command) is var module && (IsManaged || module.Imports.All(static import => import is ("spectest", _, ExternKind.Function)))
            ? module.Instantiate(_store, _imports)
            : throw new NotSupportedException();

    private IInstance Target(JsonElement json, string property) =>
        (json.TryGetProperty(property, out var name) ? _named.GetValueOrDefault(name.GetString()!) : _current) is { } instance
        && !_linked.Contains(instance)
            ? instance
            : throw new NotSupportedException();

    private Value[] Act(JsonElement command)
    {
        var action = command.GetProperty("action");
        var instance = Target(action, "module");
        var field = action.GetProperty("field").GetString()!;
        if (action.GetProperty("type").GetString() == "get")
        {
            return [((Global)(instance as Instance ?? throw new NotSupportedException()).Export(field)!).Value];
        }

        if (!IsManaged && command.GetRawText().Contains("ref\"", StringComparison.Ordinal))
        {
            _linked.UnionWith(_name is "select" or "br_table" or "global" ? [] : [instance]);
            throw new NotSupportedException();
        }

        var arguments = action.GetProperty("args").EnumerateArray().Select(SpecValue.Parse).ToArray();
        return instance.Call(field, arguments);
    }

    private static string? Compare(JsonElement command, Value[] actual)
    {
        var expected = command.GetProperty("expected").EnumerateArray().ToArray();
        var matches =
            expected.Length == actual.Length && expected.Zip(actual).All(static pair => SpecValue.Matches(pair.First, pair.Second));
        return matches
            ? null
            : $"{command.GetProperty("action").GetRawText()}: expected {command.GetProperty("expected").GetRawText()}, got "
                + $"{string.Join(", ", actual)}";
    }
}
