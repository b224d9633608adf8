# The paxtor command in a small image: no shell, and a user without rights. deploy/kubernetes.yaml uses it.
#   docker build -t paxtor .
#   docker run --rm paxtor secret new
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
COPY . .
RUN dotnet publish src/Paxtor.Cli -c Release -p:RestoreLockedMode=true -o /image/opt/paxtor
RUN mkdir -p /image/usr/local/bin && ln -s ../../../opt/paxtor/Paxtor.Cli /image/usr/local/bin/paxtor

# Only "paxtor dashboard" needs ASP.NET Core. Without it, the image runtime:11.0-resolute-chiseled is enough.
FROM mcr.microsoft.com/dotnet/aspnet:11.0-resolute-chiseled
COPY --from=build /image /
USER $APP_UID
ENTRYPOINT ["paxtor"]
