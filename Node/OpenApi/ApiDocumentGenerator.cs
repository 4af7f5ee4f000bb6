using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using Wetware.AspNetCore.Api;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Routes;

namespace Wetware.OpenApi;

/// <summary>Generates the OpenAPI document, in an application that is never started.</summary>
internal static class ApiDocumentGenerator
{
    private const string Name = "v1";
    private const string Scheme = "token";

    public static async Task<string> CreateAsync(IEnumerable<Operation> operations)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRouting().ConfigureHttpJsonOptions(static json => ApiJson.Configure(json.SerializerOptions));
        builder.Services.AddOpenApi(Name, static options =>
        {
            options.CreateSchemaReferenceId = static info =>
                (Nullable.GetUnderlyingType(info.Type) ?? info.Type) == typeof(ByteSize)
                    ? null
                    : OpenApiOptions.CreateDefaultSchemaReferenceId(info);
            options.AddSchemaTransformer(DescribeAsync).AddOperationTransformer(DescribeAsync);
        });
        await using var app = builder.Build();
        foreach (var operation in operations)
        {
            Declare(app, operation);
        }

        app.UseRouting().UseEndpoints(static _ => { });
        var document = await app.Services.GetRequiredKeyedService<IOpenApiDocumentProvider>(Name).GetOpenApiDocumentAsync();
        document.Info = new() { Title = "Wetware", Version = ApiDocument.VersionPlaceholder };
        document.AddComponent(
            Scheme,
            new OpenApiSecurityScheme
            {
                Type = SecuritySchemeType.Http,
                Scheme = "bearer",
                Description = "From 'ww auth token'.",
            }
        );
        document.Security = [new() { [new OpenApiSecuritySchemeReference(Scheme, document)] = [] }, []];
        return (await document.SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_1)).ReplaceLineEndings("\n") + "\n";
    }

    private static void Declare(WebApplication app, Operation operation)
    {
        var route = app.MapMethods(operation.Pattern, [operation.Method], static () => { })
            .WithName(operation.Id)
            .WithSummary(operation.Summary)
            .WithTags(operation.Pattern.Split('/')[2])
            .WithMetadata(operation)
            .Produces<Problem>(StatusCodes.Status400BadRequest, Problem.MediaType);
        if (operation.Takes is { } body)
        {
            route.Accepts(body, isOptional: body == typeof(QueueSettings), MediaTypeOf(body));
        }

        foreach (var status in operation.Statuses)
        {
            var type = status == StatusCodes.Status304NotModified ? null : operation.Returns;
            route.Produces(
                status,
                type,
                type is null ? null
                    : operation.Time == OperationTime.Streaming ? EventStream.MediaType
                    : MediaTypeOf(type)
            );
        }
    }

    private static string MediaTypeOf(Type body) => body == typeof(Stream) ? Reply.RawType : Reply.JsonType;

    private static Task DescribeAsync(OpenApiOperation described, OpenApiOperationTransformerContext context, CancellationToken stop)
    {
        var operation = context.Description.ActionDescriptor.EndpointMetadata.OfType<Operation>().Single();
        described.Parameters =
        [
            .. operation.Names.Select(static name => new OpenApiParameter
            {
                Name = name,
                In = ParameterLocation.Path,
                Required = true,
                Schema = SchemaOf(typeof(string)),
            }),
            .. (operation.IsRead ? operation.Parameters : [.. operation.Parameters, Parameter.IdempotencyKey]).Select(
                static parameter => new OpenApiParameter
                {
                    Name = parameter.Name,
                    In = parameter.IsHeader ? ParameterLocation.Header : ParameterLocation.Query,
                    Description = parameter.Help,
                    Schema = SchemaOf(parameter.Type),
                }
            ),
        ];
        var responses = described.Responses!;
        responses.Remove("400", out var problem);
        problem!.Description = "Problem details (RFC 9457). With status 429 or 503, Retry-After says when to try again.";
        responses["default"] = problem;
        if (operation.Parameters.Contains(Precondition.IfMatch) && responses.GetValueOrDefault("200") is OpenApiResponse success)
        {
            success.Headers = new Dictionary<string, IOpenApiHeader>(StringComparer.Ordinal)
            {
                ["ETag"] = new OpenApiHeader { Description = "The revision, in quotes.", Schema = SchemaOf(typeof(string)) },
            };
        }

        return Task.CompletedTask;
    }

    /// <summary>Describes the types that have custom JSON converters, about which the generator knows nothing.</summary>
    private static Task DescribeAsync(OpenApiSchema schema, OpenApiSchemaTransformerContext context, CancellationToken stop)
    {
        var type = Nullable.GetUnderlyingType(context.JsonTypeInfo.Type) ?? context.JsonTypeInfo.Type;
        if (type == typeof(TimeSpan) || type == typeof(ByteSize) || type == typeof(DateTimeOffset) || type.IsEnum)
        {
            schema.Type = JsonSchemaType.String;
        }

        // A later release can add fields to a response.
        schema.AdditionalPropertiesAllowed = true;
        return Task.CompletedTask;
    }

    private static OpenApiSchema SchemaOf(Type type) =>
        type.IsArray ? new() { Type = JsonSchemaType.Array, Items = SchemaOf(type.GetElementType()!) }
        : type == typeof(bool) ? new() { Type = JsonSchemaType.Boolean }
        : type.IsPrimitive ? new() { Type = JsonSchemaType.Integer, Format = "int64" }
        : new() { Type = JsonSchemaType.String };
}
