using System.Globalization;
using Wetware.Capnp.Dynamic;
using Wetware.Compiler.Request;
using Wetware.Compiler.Semantics;

namespace Wetware.Compiler.Tools;

/// <summary>Finds the structs and constants of a compiled file by the names that a user types.</summary>
internal sealed class LoadedSchema(Model.SchemaRequest schema)
{
    private readonly SchemaRegistry _registry = SchemaRegistry.Load(RequestWriter.Write(schema), RequestReader.Limits);

    public StructSchema Struct(string name) =>
        Find(new(name.Split('.'))) as StructSchema ?? throw new SchemaException($"'{name}' is not a struct");

    /// <summary>A constant or a part of it, such as <c>Outer.config.servers[2].port</c>.</summary>
    public DynamicValue Value(string path)
    {
        var steps = new Queue<string>(path.Split(['.', '[', ']'], StringSplitOptions.RemoveEmptyEntries));
        var constant = Find(steps) as ConstSchema ?? throw new SchemaException($"'{path}' is not a constant");
        return steps.Aggregate(constant.Value, (value, step) => value.Type.Kind switch
            {
                TypeKind.Struct => value.AsStruct.Get(step),
                TypeKind.List when uint.TryParse(step, CultureInfo.InvariantCulture, out var index) && index < value.AsList.Count =>
                    value.AsList[(int)index],
                _ => throw new SchemaException($"the value has no part '{step}'"),
            });
    }

    private NodeSchema? Find(Queue<string> steps)
    {
        var node = schema.Nodes[schema.Files[0].Id];
        while (node.Kind != Model.NodeKind.Const && steps.TryDequeue(out var step))
        {
            var nested = node.Nested.FirstOrDefault(nested => nested.Name == step)
                ?? throw new SchemaException(
                    $"{node.DisplayName} does not declare '{step}'{Spelling.Advice(step, node.Nested.Select(n => n.Name))}"
                );
            node = schema.Nodes[nested.Id];
        }

        return _registry.Find(node.Id);
    }
}
