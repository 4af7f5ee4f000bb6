namespace Wetware.Generator.Tests;

[Long]
public sealed class NameClashTests
{
    private const string Words =
        "Reader Builder Pipeline Which TypeId Client IServer Raw AsReader ToString Equals GetType Finalize T TU TReader "
        + "Capability Dispose Dispatch From Request CancellationToken System Wetware TestConstants XDefault AsBaseRequest AsBase";

    [Fact]
    public void EveryWordOfGeneratedCodeCanNameEverything()
    {
        var schema = $$"""
            {{SchemaFolder.Id}}
            interface BaseRequest {}
            {{Each("struct {0} {{ union {{ a @0 :Capability; b @1 :Void; }} }} const {1} :List(Bool) = [];")}}
            struct Fields(T, U, Reader) { union { {{Each("{1} @{2} :T;")}} } }
            struct Groups(T) { {{Each("{1} :group {{ {1} @{2} :Bool; }}")}} }
            struct Constants(T) { x @0 :Text = "x"; struct E {} {{Each("const {1} :E = ();")}} }
            struct Enums { {{Each("enum {0} {{ {1} @0; }}")}} }
            interface Methods(U) extends(BaseRequest) { {{Each("{1} @{2} [T] ({1} :Bool) -> stream;")}} }
            """;
        CompiledSchema.Load(SchemaFolder.Request(schema), "Clashes");
        CompiledSchema.Load(SchemaFolder.Request(SchemaFolder.Id + Each("interface {0} {{}}")), "Clashes");
    }

    [Fact]
    public void StandardSchemasNeedNoFilesAndNoGeneration()
    {
        const string Schema = """
            $import "/csharp.capnp".namespace("Mine");
            interface A extends(import "/capnp/persistent.capnp".Persistent(Text, Data),
              import "/capnp/compat/byte-stream.capnp".ByteStream) {
              a @0 (json :import "/capnp/compat/json.capnp".Value, node :import "/capnp/schema.capnp".Node)
                -> (http :import "/capnp/compat/http-over-capnp.capnp".HttpService, error :import "/capnp/rpc.capnp".Exception);
            }
            """;
        Assert.NotNull(CompiledSchema.Load(SchemaFolder.Request(SchemaFolder.Id + Schema), "Other").GetType("Mine.A"));
    }

    private static string Each(string format) =>
        string.Join('\n', Words.Split(' ').Select((word, i) => string.Format(format, word, char.ToLowerInvariant(word[0]) + word[1..], i)));
}
