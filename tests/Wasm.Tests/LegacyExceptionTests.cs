using Wetware.Wasm.Legacy;

namespace Wetware.Wasm.Tests;

/// <summary>The form of exceptions that clang emits by default, on both engines.</summary>
public sealed class LegacyExceptionTests
{
    // Each of these cases must return 7.
    private static readonly string[] s_cases =
    [
        "try (result i32) i32.const 7 end",
        "try (result i32) i32.const 7 catch $t catch_all i32.const 0 end",
        "try (result i32) call $throw i32.const 0 catch $none i32.const 1 catch $t catch_all i32.const 2 end",
        "try (result i32) throw $none catch $t catch_all i32.const 7 end",
        "i32.const 9 try (param i32) (result i32) i64.const 2 throw $two catch $two i32.wrap_i64 i32.sub end",
        "try (result i32) try call $throw catch $t throw $none catch $none end i32.const 0 catch_all i32.const 7 end",
        "try (result i32) try call $throw catch_all i64.const 1 local.set 1 rethrow 0 end i32.const 0 catch $t end",
        "try (result i32) try call $throw catch $t try throw $none catch_all i32.const 0 if rethrow 1 end rethrow 1 end drop end "
            + "i32.const 0 catch $t end",
        "try (result i32) try try call $throw delegate 1 catch_all end i32.const 0 catch $t end",
        "try (result i32) loop try try call $throw delegate 1 catch_all end end i32.const 0 catch $t end",
        "try (result i32) try throw $none catch $none try call $throw delegate 0 catch_all end i32.const 0 catch $t end",
        "try (result i32) try try try call $throw delegate 0 delegate 1 catch_all end i32.const 0 catch $t end",
        "try (result i32) call $delegate i32.const 0 catch $t end",
        "i32.const 7 try (param i32) (result i32) try delegate 0 catch_all i32.const 0 end",
        "try_table (catch $t 0) try try call $throw delegate 1 catch_all end end i32.const 0",
        "try try_table (catch $t 1) call $throw end catch_all end i32.const 0",
        "block (result i32) try (result i32) i32.const 3 i32.const 1 br_table 0 1 2 catch $t end drop i32.const 0 end i32.const 4 i32.add",
        "try (result i32) call $throw i32.const 0 catch $t br 0 catch_all i32.const 0 end i32.const 0 i32.add",
        "loop try call $throw catch $t local.get 0 i32.const 1 i32.add local.tee 0 i32.ne br_if 1 end end local.get 0",
    ];

    [Theory]
    [InlineData("managed")]
    [InlineData("wasmtime")]
    public void Each_shape_means_what_it_meant(string engine)
    {
        var instance = Start(engine, Module(s_cases));
        Assert.All(s_cases.Index(), each => Assert.Equal(7, instance.Call($"f{each.Index}", Value.From(0))[0].AsI32()));
    }

    [Theory]
    [InlineData("managed")]
    [InlineData("wasmtime")]
    public void A_trap_is_not_caught_and_names_its_byte_in_the_original(string engine)
    {
        var module = Module(
            "i32.const 99 local.get 0 i32.div_u",
            "try (result i32) call $throw unreachable catch $t drop i32.const 98 local.get 0 i32.div_u end",
            "try (result i32) i32.const 97 local.get 0 i32.div_u catch_all i32.const 0 end"
        );
        var instance = Start(engine, module);
        for (var i = 0; i < 3; i++)
        {
            var trap = Assert.Throws<TrapException>(() => instance.Call($"f{i}", Value.From(0)));
            Assert.Equal(module.AsSpan().IndexOf<byte>([0x41, (byte)(0x80 + 99 - i), 0, 0x20]) + 5, trap.Offset);
        }
    }

    [Theory]
    [InlineData("block catch_all end", "catch without a try")]
    [InlineData("try catch_all catch $t end", "after catch_all")]
    [InlineData("try catch_all delegate 0", "after a catch")]
    [InlineData("try delegate 1", "unknown label")]
    [InlineData("try br 2 catch_all end", "unknown label")]
    [InlineData("try rethrow 0 catch_all end", "invalid rethrow label")]
    [InlineData("try catch 9 end", "unknown tag 9")]
    [InlineData("try (result i32) i64.const 0 catch $t end", "type mismatch")]
    public void Invalid_code_is_refused(string code, string reason)
    {
        var module = Module($"try end {code} unreachable");
        Assert.All(["managed", "wasmtime"], engine =>
            Assert.Contains(reason, Assert.Throws<ModuleException>(() => Start(engine, module)).Message, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Version_2_has_no_exceptions() =>
        Assert.All(["managed", "wasmtime"], static engine =>
            Assert.Throws<ModuleException>(() =>
                Guests.Engine(engine).Compile(Wat.Bytes("(module (func try end))"), new CompileOptions { Version3 = false })
            )
        );

    [Fact]
    public void Wasmtime_runs_them_beside_its_other_features()
    {
        const string Text = """
            (module (rec (type $s (sub (struct (field (mut i8)) (field (ref null $s))))) (type $a (array i16))) (memory i64 1)
              (tag $t (param (ref $s)))
              (func (export "go") (result i32) (local (ref null $a))
                block (result (ref $s))
                  try (struct.new $s (i32.const 7) (ref.null $s)) throw $t
                  catch $t br_on_cast 1 anyref (ref $s) br_on_null 0 drop catch_all rethrow 0 end
                  unreachable
                end struct.get_u $s 0))
            """;
        Assert.Equal(7, Start("wasmtime", Wat.Bytes(Text)).Call("go")[0].AsI32());
    }

    [Fact]
    public void Hostile_modules_end_at_a_limit()
    {
        var wide = string.Concat(Enumerable.Repeat(" i32", 900));
        var tags = string.Concat(Enumerable.Range(0, 20).Select(i => $"(type (func (param {wide}))) (tag (type {i}))"));
        var pairs = string.Concat(Enumerable.Range(0, 400).Select(static i => $"try (type {i / 20}) catch {i % 20} end "));
        Refused($"(module {tags} (func {pairs}))", "limit on legacy type bytes");
        Refused($"(module (tag) (func try {Repeat("catch 0 ", 200_001)} end))", "limit on legacy blocks");
        Refused(Repeat("(component ", 40) + Repeat(")", 40), "limit on legacy component depth");
        var editor = new Binary.ModuleEditor(new byte[2], growthBytesMax: 100);
        editor.Add(new byte[100]);
        Assert.Throws<ModuleException>(() => editor.Copy(1));

        static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

        static void Refused(string text, string limit) =>
            Assert.Contains(
                limit,
                Assert.Throws<ModuleException>(() => LegacyExceptions.Translate(Wat.Bytes(text))).Message,
                StringComparison.Ordinal
            );
    }

    [Fact]
    [Long]
    public void A_damaged_module_is_translated_or_refused()
    {
        var original = Module(s_cases);
        for (var at = 0; at < original.Length; at++)
        {
            foreach (var value in (byte[])[0, 1, 6, 7, 9, 0x0b, 0x18, 0x19, 0x63, 0xff])
            {
                byte[] damaged = [.. original[..at], value, .. original[(at + 1)..]];
                Assert.True(Record.Exception(() => LegacyExceptions.Translate(damaged).ToArray()) is null or ModuleException, $"{at}");
            }
        }
    }

    private static byte[] Module(params string[] bodies) =>
        Wat.Bytes(
            $"""
            (module (tag $t (param i32)) (tag $none) (tag $two (param i32 i64))
              (func $throw i32.const 7 throw $t)
              {string.Concat(bodies.Select(static (body, i) => $"(func (export \"f{i}\") (param i32) (result i32) (local i64) {body})"))}
              (func $delegate try try call $throw delegate 1 catch_all end))
            """
        );

    private static IInstance Start(string engine, byte[] module) =>
        Guests.Engine(engine).Compile(module).Instantiate(new Store(), new Imports());
}
