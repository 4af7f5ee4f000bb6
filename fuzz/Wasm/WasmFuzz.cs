using System.CommandLine;
using System.Globalization;
using Wetware.Core;
using Wetware.Tooling;
using Wetware.Wasm;
using Wetware.Wasmtime;

namespace Wetware.Fuzz.Wasm;

/// <summary>
/// Generated modules must run alike on the managed engine, on Wasmtime and in Node.js. Mutated ones must be refused or run, and must never
/// crash, hang or produce invalid IL. A module that is accepted must also be valid in Node.js.
/// </summary>
internal static class WasmFuzz
{
    public static Command Command()
    {
        var seed = new SeedOption();
        var modules = new CountOption("--modules", 2000, "The number of generated modules, which run here and in Node.js.");
        var mutants = new CountOption("--mutants", 20_000, "The number of damaged modules.");
        var command = new Command(
            "wasm",
            "The WebAssembly engines: generated modules against each other and node's, damaged modules against the validator."
        )
        {
            seed,
            modules,
            mutants,
            WasiSuite.Command(),
        };
        command.SetAction(parsed => Run(seed.Of(parsed), parsed.GetValue(modules), parsed.GetValue(mutants)));
        return command;
    }

    private static int Run(ulong seed, int modules, int mutants)
    {
        Console.WriteLine($"fuzz wasm --seed {seed} --modules {modules} --mutants {mutants}");
        var failures = 0;
        var thread = GuestThread.Create(() => failures = Differ(seed, modules) + Mutate(seed, mutants), StoreOptions.Default);
        thread.Start();
        thread.Join();
        Console.WriteLine(failures == 0 ? "no difference, no crash" : $"{failures} failures");
        return failures == 0 ? 0 : 1;
    }

    private static int Differ(ulong seed, int count)
    {
        var (items, ours, failures) = (new List<object>(), new List<string[]>(), 0);
        for (var i = 0; i < count; i++)
        {
            var (bytes, parameters) = Generator.Draw(seed + (ulong)i);
            var random = new Prng(seed + (ulong)i);
            var arguments = Array.ConvertAll(parameters, types => Array.ConvertAll(types, type => Draw(ref random, type)));
            var module = CompiledModule.Compile(bytes);
            ours.Add(Outcomes(module, arguments));
            failures += Compare(seed + (ulong)i, ours[i], "wasmtime", Outcomes(new WasmtimeEngine().Compile(bytes), arguments));
            failures += CompareFuel(seed + (ulong)i, bytes, arguments);
            var calls = arguments.Select(
                (values, f) =>
                    new
                    {
                        name = $"f{f}",
                        result = (int)module.TypeOf($"f{f}")!.Results[0],
                        args = values.Select(static value =>
                            new object[] { (int)value.Type, value.AsI64().ToString(CultureInfo.InvariantCulture) }
                        ),
                    }
            );
            items.Add(new { module = Convert.ToBase64String(bytes), calls = calls.ToArray() });
        }

        var theirs = NodeEngine.Run(items);
        for (var i = 0; theirs is not null && i < count; i++)
        {
            // Node.js does not say the kind of a trap.
            failures += Compare(
                seed + (ulong)i,
                [.. ours[i].Select(static said => said.Split(':')[0])],
                "node",
                theirs.ElementAtOrDefault(i)?.Split(' ') ?? []
            );
        }

        var traps = ours.Sum(static all => all.Count(static said => said[0] == 't'));
        var rivals = theirs is null ? "Wasmtime (also fuel; node is not installed)" : "Wasmtime (also fuel) and node";
        Console.WriteLine($"{count} modules compared with {rivals}, {ours.Sum(static all => all.Length - 1)} calls, {traps} traps");
        return failures;
    }

    /// <summary>Fuel metering changes the compiled code, so it is compared in a separate run. Node.js has no fuel.</summary>
    private static int CompareFuel(ulong seed, byte[] bytes, Value[][] arguments)
    {
        return Compare(seed, Counted(new ManagedEngine()), "wasmtime", Counted(new WasmtimeEngine()));

        string[] Counted(IEngine engine) => Outcomes(engine.Compile(bytes, new CompileOptions { Fuel = true }), arguments, 1L << 60);
    }

    private static string[] Outcomes(IModule module, Value[][] arguments, long? fuel = null)
    {
        using var store = new Store(new StoreOptions { Fuel = fuel });
        var instance = module.Instantiate(store, new Imports());
        return [.. arguments.Select((values, f) => Outcome.Of(instance, $"f{f}", values)), Outcome.Sum(instance)];
    }

    private static int Compare(ulong seed, string[] ours, string rival, string[] theirs)
    {
        if (ours.SequenceEqual(theirs))
        {
            return 0;
        }

        Console.WriteLine($"differs, replay with --seed {seed} --modules 1 --mutants 0");
        Console.WriteLine($"  managed  {string.Join(' ', ours)}\n  {rival, -8} {string.Join(' ', theirs)}");
        return 1;
    }

    private static Value Draw(ref Prng random, byte type)
    {
        var bits = random.Chance(0.5) ? (long)random.Next() : random.Between(-100, 100);
        return type switch
        {
            ModuleWriter.I32 => Value.From((int)bits),
            ModuleWriter.I64 => Value.From(bits),
            ModuleWriter.F32 => Value.From((float)bits),
            _ => Value.From((double)bits),
        };
    }

    private static int Mutate(ulong seed, int count)
    {
        var random = new Prng(seed);
        var accepted = new List<object>();
        var (failures, refused) = (0, 0);
        for (var i = 0; i < count; i++)
        {
            var mutant = Mutant(ref random, seed + (ulong)(i / 10));
            try
            {
                // Accept only WebAssembly 2.0, because older releases of Node.js must accept the same mutants.
                var module = CompiledModule.Compile(mutant, new CompileOptions { Fuel = true, Version3 = false });
                accepted.Add(new { module = Convert.ToBase64String(mutant) });
                Exercise(module);
            }
            catch (ModuleException)
            {
                refused++;
            }
            catch (Exception unexpected) when (unexpected is not OutOfMemoryException)
            {
                failures++;
                Console.WriteLine($"mutant {i}: {unexpected}\n  {Convert.ToHexString(mutant)}");
            }
        }

        Console.WriteLine($"{count} mutants, {refused} refused, {accepted.Count} accepted");
        var verdicts = accepted.Count > 0 ? NodeEngine.Run(accepted) ?? [] : [];
        for (var i = 0; i < verdicts.Length; i++)
        {
            if (verdicts[i] != "valid")
            {
                failures++;
                Console.WriteLine($"accepted here, refused by node: {accepted[i]}");
            }
        }

        return failures;
    }

    private static byte[] Mutant(ref Prng random, ulong seed)
    {
        var bytes = Generator.Draw(seed).Module;
        for (var i = random.Between(1, 3); i > 0; i--)
        {
            var at = random.Between(8, bytes.Length - 1);
            switch (random.Below(4))
            {
                case 0:
                    bytes[at] ^= (byte)(1 << random.Between(0, 7));
                    break;
                case 1:
                    bytes[at] = (byte)random.Next();
                    break;
                case 2:
                    bytes[at] = bytes[random.Between(8, bytes.Length - 1)];
                    break;
                default:
                    bytes[at]++;
                    break;
            }
        }

        return random.Chance(0.05) ? bytes[..random.Between(0, bytes.Length)] : bytes;
    }

    private static void Exercise(CompiledModule module)
    {
        using var store = new Store(
            new StoreOptions
            {
                Fuel = 100_000,
                MemoryPagesMax = 16,
                TableElementsMax = 10_000,
            }
        );
        try
        {
            var instance = Instance.Create(store, module, new Imports());
            foreach (var (name, kind) in module.Exports)
            {
                if (kind == ExternKind.Function)
                {
                    var type = ((FuncRef)instance.Export(name)!).Type;
                    Call(instance, name, type);
                }
            }
        }
        catch (LinkException)
        {
            // A mutant may need imports, or more than the store allows.
            Invariant.Check(store.Instances <= 1);
        }
        catch (TrapException trap)
        {
            Invariant.Check(Enum.IsDefined(trap.Kind));
        }
    }

    private static void Call(Instance instance, string name, FunctionType type)
    {
        var arguments = new Value[type.Parameters.Length];
        for (var i = 0; i < arguments.Length; i++)
        {
            arguments[i] = type.Parameters[i] switch
            {
                ValType.I32 => Value.From(i),
                ValType.I64 => Value.From((long)i),
                ValType.F32 => Value.From((float)i),
                ValType.F64 => Value.From((double)i),
                ValType.V128 => Value.From(System.Runtime.Intrinsics.Vector128<byte>.One),
                ValType.FuncRef => Value.From(null),
                _ => Value.FromReference(null, ValType.ExternRef),
            };
        }

        try
        {
            instance.Call(name, arguments);
        }
        catch (TrapException trap)
        {
            Invariant.Check(Enum.IsDefined(trap.Kind));
        }
    }
}
