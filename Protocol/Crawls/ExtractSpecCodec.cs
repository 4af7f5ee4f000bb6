namespace Wetware.Protocol.Crawls;

/// <summary>Encodes and decodes what a crawl extracts: <c>fetch.capnp</c>.</summary>
internal static class ExtractSpecCodec
{
    public static void Write(Wire.ExtractSpec.Builder wire, ExtractSettings settings)
    {
        var fields = wire.InitFields(settings.Fields.Count);
        for (var i = 0; i < settings.Fields.Count; i++)
        {
            var one = fields[i];
            one.SetName(settings.Fields[i].Name);
            one.SetSelector(settings.Fields[i].Selector);
            one.IsList = settings.Fields[i].IsList;
        }

        TextList.Write(wire.InitPages(settings.Pages.Count), settings.Pages);
        wire.SetEach(settings.Each);
        wire.Parts = (byte)settings.Parts;
        wire.Favor = (byte)settings.Favor;
        wire.SetHandler(settings.Handler);
        wire.Utf8Body = settings.Utf8Body;
    }

    public static ExtractSettings Read(Wire.ExtractSpec.Reader wire)
    {
        var fields = new List<ExtractField>();
        FetchSpecCodec.RequireFew(wire.Fields.Count, "fields");
        foreach (var one in wire.Fields)
        {
            fields.Add(new(one.Name.ToString(), one.Selector.ToString()) { IsList = one.IsList });
        }

        return new()
        {
            Fields = fields,
            Pages = TextList.Read(wire.Pages),
            Each = wire.Each.ToString(),
            Parts = (PageParts)wire.Parts,
            Favor = (ContentFavor)wire.Favor,
            Handler = wire.Handler.ToString(),
            Utf8Body = wire.Utf8Body,
        };
    }
}
