using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Messages;
using Wetware.Client.Serialization.Released;
using Wetware.Client.Serialization.Snapshots;

namespace Wetware.Client;

/// <summary>The contracts with which an application's values stay whole.  Safe for concurrent use.</summary>
internal sealed class WholeContracts
{
    private readonly IJsonTypeInfoResolver _validated;
    private readonly MessageContracts _writing;
    private readonly MessageContracts _reading;
    private readonly MessageContracts _level10;

    /// <param name="settings">The application's settings.</param>
    /// <param name="types">Makes the contracts.</param>
    /// <param name="registered">What the application has registered.</param>
    /// <param name="validate">Adds the rules for the JSON of messages.</param>
    public WholeContracts(
        JsonSerializerOptions settings,
        IJsonTypeInfoResolver types,
        JsonRegistrations registered,
        Action<JsonTypeInfo> validate
    )
    {
        var plain = new JsonSerializerOptions(settings) { TypeInfoResolver = types.WithAddedModifier(static _ => { }) };
        plain.NumberHandling |= JsonNumberHandling.AllowNamedFloatingPointLiterals;
        plain.MakeReadOnly();
        _validated = types.WithAddedModifier(validate);
        Shapes = new(plain, registered, static shape => new(shape));
        Level10Shapes = new(plain, registered, static shape => new Level10Behavior(shape)) { IsLevel10 = true };
        _writing = new(Shapes, _validated, settings.NumberHandling, ContractUse.Write);
        _reading = new(Shapes, _validated, settings.NumberHandling, ContractUse.Read);
        _level10 = new(Level10Shapes, _validated, settings.NumberHandling, ContractUse.Level10);
        Snapshots = new(Shapes, types);
        Level10Snapshots = new(Level10Shapes, types);
    }

    public Shapes Shapes { get; }

    public SnapshotContracts Snapshots { get; }

    /// <summary>The types as a machine sees them below cluster level 11.</summary>
    public Shapes Level10Shapes { get; }

    public SnapshotContracts Level10Snapshots { get; }

    public Level9Messages Level9 => field ??= new(Level10Shapes, _validated);

    public MessageJson NewMessages(Type type, bool isLevel10) =>
        isLevel10 ? new(_level10, _level10, Level10Shapes, type) : new(_writing, _reading, Level10Shapes, type);
}
