namespace Wetware.Capnp.Dynamic;

/// <summary>
/// The declarations of a schema by id and by name, loaded from the output of the schema compiler for its plugins (<c>capnp compile
/// -o-</c>). Loading checks that fields are within their structs and that references are valid. A loaded registry is immutable and can be
/// shared by threads.
/// </summary>
public sealed class SchemaRegistry
{
    private readonly Dictionary<ulong, NodeSchema> _byId = [];
    private readonly Dictionary<string, NodeSchema> _byName = [with(StringComparer.Ordinal)];

    private SchemaRegistry() { }

    /// <summary>All declarations except files and annotations.</summary>
    public IReadOnlyCollection<NodeSchema> Nodes => _byId.Values;

    /// <summary>Loads a message that contains a CodeGeneratorRequest.</summary>
    /// <param name="frame">The message with its segment table. It is copied.</param>
    /// <param name="limits">The limits for the message. They also limit the memory of the copy.</param>
    /// <exception cref="DecodeException">The message is malformed.</exception>
    /// <exception cref="SchemaException">The schema is invalid.</exception>
    public static SchemaRegistry Load(ReadOnlyMemory<byte> frame, ReaderLimits? limits = null)
    {
        using var message = new MessageReader(limits ?? ReaderLimits.Default);
        message.Open(frame);
        return Load(message.GetRoot<Schema.CodeGeneratorRequest.Reader>());
    }

    /// <summary>Loads a CodeGeneratorRequest.</summary>
    /// <param name="request">The request, which is copied.</param>
    /// <exception cref="DecodeException">The message is malformed.</exception>
    /// <exception cref="SchemaException">The schema is invalid.</exception>
    public static SchemaRegistry Load(Schema.CodeGeneratorRequest.Reader request)
    {
        // The copy lives as long as the registry: defaults and annotations are read from it.
        var copy = new MessageBuilder();
        copy.Root.Set(request.Raw);
        var registry = new SchemaRegistry();
        foreach (var node in copy.GetRoot<Schema.CodeGeneratorRequest.Builder>().AsReader().Nodes)
        {
            registry.Add(node);
        }

        registry.CheckReferences();
        return registry;
    }

    /// <summary>A struct or group by id.</summary>
    /// <exception cref="SchemaException">The schema does not contain it.</exception>
    public StructSchema GetStruct(ulong id) => Get<StructSchema>(id, "struct");

    /// <summary>An enum by id.</summary>
    /// <exception cref="SchemaException">The schema does not contain it.</exception>
    public EnumSchema GetEnum(ulong id) => Get<EnumSchema>(id, "enum");

    /// <summary>A declaration by id; null if there is none.</summary>
    public NodeSchema? Find(ulong id) => _byId.GetValueOrDefault(id);

    /// <summary>
    /// A declaration by its name within its file, such as <c>Person.PhoneNumber</c>. If several files declare the name, returns the
    /// declaration that was loaded first. Null if there is none.
    /// </summary>
    public NodeSchema? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>A struct by its name within its file.</summary>
    /// <exception cref="SchemaException">The schema does not contain it.</exception>
    public StructSchema GetStruct(string name) => Find(name) as StructSchema ?? throw new SchemaException($"there is no struct '{name}'");

    private void Add(Schema.Node.Reader node)
    {
        NodeSchema? schema = node.Which switch
        {
            Schema.Node.Which.Struct => new StructSchema(this, node),
            Schema.Node.Which.Enum => new EnumSchema(this, node),
            Schema.Node.Which.Interface => new InterfaceSchema(this, node),
            Schema.Node.Which.Const => new ConstSchema(this, node),
            _ => null,
        };
        if (schema is null)
        {
            return;
        }

        if (!_byId.TryAdd(schema.Id, schema))
        {
            throw new SchemaException($"the id of {schema} is declared twice");
        }

        var colon = schema.DisplayName.IndexOf(':', StringComparison.Ordinal);
        _byName.TryAdd(schema.DisplayName[(colon + 1)..], schema);
    }

    private void CheckReferences()
    {
        foreach (var node in _byId.Values)
        {
            if (node is StructSchema schema)
            {
                foreach (var field in schema.Fields)
                {
                    Check(field.Type);
                    CheckGroup(schema, field);
                }
            }
        }
    }

    // A group is stored inside its struct, so it must not extend beyond that struct. A group's enclosing declaration must also be the
    // struct or group that contains its field. That rules out endless nesting: a cycle of groups cannot be reached from any real struct.
    private void CheckGroup(StructSchema schema, FieldSchema field)
    {
        if (!field.IsGroup)
        {
            return;
        }

        var group = GetStruct(field.Type.Id);
        if (!group.IsGroup || group.ScopeId != schema.Id || group.Size != schema.Size)
        {
            throw new SchemaException($"{group} is not a group of {schema}");
        }
    }

    private void Check(TypeSchema type)
    {
        while (type.Element is { } element)
        {
            type = element;
        }

        if (type.Kind == TypeKind.Struct)
        {
            _ = GetStruct(type.Id);
        }
        else if (type.Kind == TypeKind.Enum)
        {
            _ = GetEnum(type.Id);
        }
    }

    private T Get<T>(ulong id, string kind)
        where T : NodeSchema => _byId.GetValueOrDefault(id) as T ?? throw new SchemaException($"there is no {kind} with the id 0x{id:x16}");
}
