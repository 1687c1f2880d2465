# In the folder of the archive:  docker build -t kafka-recovery-console -f <this file> .
FROM eclipse-temurin:25-jre
ADD kafka-recovery-console-*.tar.gz /opt/
ENV PATH=/opt/kafka-recovery-console/bin:$PATH LANG=C.UTF-8 TERM=xterm-256color XDG_CONFIG_HOME=/etc XDG_STATE_HOME=/data
# Any user may keep journals and records in /data. The archive of loaded classes shortens each start.
RUN ln -s /opt/kafka-recovery-console-* /opt/kafka-recovery-console && mkdir -m 1777 /data && \
    kafka-recovery-prepare
WORKDIR /data
USER 10001
CMD ["kafka-recovery", "--help"]
